//go:build linux

package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// storagePort is that of the S3 server. SeaweedFS also takes the following ones.
const storagePort = 32880

// startStorage starts SeaweedFS on loopback with one bucket, and creates a Secret with its credentials. It returns the URL at which
// pods reach it.
func startStorage(h *host, secret, bucket string) (endpoint string, stop func()) {
	dir, key, password := must(os.MkdirTemp(h.work, "storage-")), rand.Text(), rand.Text()
	check(os.WriteFile(filepath.Join(dir, "s3.json"), []byte(jsonText(object{"identities": []object{{
		"name": "check", "actions": []string{"Admin"}, "credentials": []object{{"accessKey": key, "secretKey": password}},
	}}})), 0o600))
	arguments := strings.Fields(`server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64
		-volume.max=32 -s3 -s3.config=s3.json -s3.iam=false -s3.port.iceberg=0 -s3.localSocket=s3.sock -filer.localSocket=filer.sock`)
	for k, part := range []string{"s3", "master", "volume", "filer"} {
		port := storagePort + 2*k
		arguments = append(arguments, fmt.Sprintf("-%s.port=%d", part, port), fmt.Sprintf("-%s.port.grpc=%d", part, port+1))
	}
	weed := exec.Command("weed", arguments...)
	weed.Dir = dir
	ended := start(weed, filepath.Join(dir, "log"))
	local, relayed := fmt.Sprint("127.0.0.1:", storagePort), fmt.Sprint(bridgeIP, ":", storagePort)
	await("the bucket", func() error {
		_, err := output(exec.Command("curl", "-fsS", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", key+":"+password,
			"-H", fmt.Sprintf("x-amz-content-sha256: %x", sha256.Sum256(nil)), "-X", "PUT", "http://"+local+"/"+bucket))
		return err
	})
	forward(relayed, func() string { return local })
	run("kubectl", "create", "secret", "generic", secret, "--from-literal=AWS_ACCESS_KEY_ID="+key,
		"--from-literal=AWS_SECRET_ACCESS_KEY="+password, "--from-literal=AWS_EC2_METADATA_DISABLED=true")
	return "http://" + relayed, func() {
		check(weed.Process.Signal(syscall.SIGTERM))
		<-ended
		for _, socket := range must(filepath.Glob(fmt.Sprintf("/tmp/seaweedfs-*-grpc-%d?.sock", storagePort/10))) { // it leaves them there
			check(os.Remove(socket))
		}
	}
}

// checkBucket loses a release that backs itself up to S3, and restores it from the bucket alone.
func checkBucket(k *kubelet) {
	endpoint, stop := startStorage(k.host, "s3", "backups")
	defer stop()
	run("kubectl", "create", "secret", "generic", "passphrase", "--from-literal=secret="+rand.Text())
	shared := "backup.encryptionSecret=passphrase,backup.s3.credentialsSecret=s3,backup.s3.region=us-east-1,backup.s3.endpoint=" + endpoint
	old, restored := &release{kubelet: k, name: "nexus-old", secret: "nexus-old"}, &release{kubelet: k, name: "nexus-new", secret: "nexus-new"}
	step("a release backs itself up to S3", func() {
		old.apply(shared, "backup.target=s3://backups/old", "backup.schedule=0 3 * * *")
		old.awaitMembers(3)
		old.createTenant()
		must(old.client(old.name+domain, old.tenantKey).Query(context.Background(), "CREATE (:Write {n: 1})", nil))
		every := time.Tick(2 * time.Second)
		await("the write in the bucket", func() error {
			<-every
			printed, err := old.member(0).exec("nexus", "backup", "verify", "s3://backups/old", "--secret-file=/etc/nexus/backup/secret")
			return expect(strings.Contains(strings.ReplaceAll(printed, " ", ""), `"nodes":1`), "%s %v", printed, err)
		})
		run("helm", "uninstall", old.name)
		old.awaitNoPods()
	})
	step("another release is restored from the bucket", func() {
		restored.tenantKey = old.tenantKey
		restored.apply(shared, "backup.target=s3://backups/new", "restore.source=s3://backups/old")
		restored.awaitMembers(3)
		restored.requireData(3, []int64{1})
		run("helm", "uninstall", restored.name)
		restored.awaitNoPods()
	})
}
