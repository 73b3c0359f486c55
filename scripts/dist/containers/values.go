//go:build linux

package main

import (
	"encoding/json"
	"os/exec"
	"strings"
)

// refusedValues are arguments of --set that the chart must refuse, with a part of the message.
var refusedValues = map[string]string{
	"replicas=0":                                  "replicas",
	"replicaCount=3":                              "replicaCount",
	"image.repository=":                           "repository",
	"resources.limits.memory=512Mi":               "memory",
	"persistence.size=20":                         "size",
	"antiAffinity=always":                         "antiAffinity",
	"service.boltPort=15474":                      "must differ",
	"tls.extraNames={db.example:443}":             "extraNames",
	"tls.enabled=false,tls.existingSecret=own":    "require tls.enabled",
	"backup.target=gs://bucket":                   "target",
	"backup.target=/backups":                      "requires backup.existingClaim",
	"backup.target=/b,backup.existingClaim=c":     "mounted at /backups",
	"backup.schedule=1h":                          "require backup.target",
	"restore.args={--to=now}":                     "requires restore.source",
	"settings.peer.listen=:1":                     "sets peer.listen itself",
	"serviceAccount.create=false":                 "requires serviceAccount.name",
	"fullnameOverride=" + strings.Repeat("n", 50): "shorter fullnameOverride",
}

// acceptedValues turn on what the scenario leaves off. The API server must accept the result without a warning.
var acceptedValues = []string{
	"replicas=1,tls.enabled=false,antiAffinity=none,podDisruptionBudget.enabled=false,settings.oauth.issuer=https://id.example",
	"antiAffinity=hard,tls.existingSecret=own,existingSecret=mine,service.type=LoadBalancer,service.httpPort=443," +
		"persistence.storageClass=fast,image.pullSecrets={pull},serviceAccount.create=false,serviceAccount.name=own," +
		"nodeSelector.disk=ssd,tolerations[0].operator=Exists,priorityClassName=high,podLabels.team=graph,podAnnotations.a=b",
	"backup.target=s3://bucket/nexus,backup.schedule=0 3 * * *,backup.retention=720h,backup.archive=false,backup.encryptionSecret=phrase," +
		"backup.s3.endpoint=http://storage:9000,backup.s3.region=eu-west-1,backup.s3.credentialsSecret=s3,restore.source=s3://bucket/old," +
		"extraEnv[0].name=A,extraEnv[0].value=b,extraVolumes[0].name=hub,extraVolumes[0].secret.secretName=hub," +
		"extraVolumeMounts[0].name=hub,extraVolumeMounts[0].mountPath=/hub,settings.load_csv.hosts={a.example,b.example}",
}

func checkValues() {
	run("helm", "lint", "--strict", chartDir)
	for values, message := range refusedValues {
		_, err := output(exec.Command("helm", "template", chartDir, "--set", values))
		require(err != nil, "%s was accepted", values)
		_, said, _ := strings.Cut(err.Error(), "\n")
		require(strings.Contains(said, message), "%s was refused with %s", values, said)
	}
	for _, values := range acceptedValues {
		run("helm", "lint", "--strict", chartDir, "--set", values)
		kubectlWith(run("helm", "template", "other", chartDir, "--set", values), "create", "--dry-run=server", "--warnings-as-errors")
	}
	_, err := output(exec.Command("kubectl", "run", "unrestricted", "--image=none"))
	require(err != nil && strings.Contains(err.Error(), "violates PodSecurity"), "the namespace does not enforce Pod Security: %v", err)
}

func jsonText(value object) string { return string(must(json.Marshal(value))) }

// kubectlWith runs kubectl on manifests.
func kubectlWith(manifests string, arguments ...string) {
	command := exec.Command("kubectl", append(arguments, "--filename=-")...)
	command.Stdin = strings.NewReader(manifests)
	must(output(command))
}
