package health

import (
	"cmp"
	"time"
)

func checkSecrets(e examination) Finding {
	if e.SecretsError != "" {
		return Failure.Because("%s", e.SecretsError).Next("put the cluster's own secrets back before any node restarts; if they are lost: nexus backup create, and restore it with new ones")
	}
	return OK.Because("unchanged since the node started")
}

func checkIssuer(e examination) Finding {
	const remedy = "check oauth.issuer, and that the node reaches it and trusts its certificate; it resumes automatically"
	i := e.Issuer
	switch age := i.Age.Round(time.Second); {
	case i.URL == "":
		return OK.Because("oauth.issuer is not set")
	case i.Age == 0 && i.Error == "":
		return Warning.Because("%s has not answered yet", i.URL).Next("nexus doctor, in a few seconds")
	case i.Keys == 0:
		return Failure.Because("no token is accepted: %s", cmp.Or(i.Error, i.URL+" publishes no usable signing key")).Next(remedy)
	case i.Error != "":
		return Warning.Because("the signing keys are %v old: %s", age, i.Error).Next(remedy)
	default:
		return OK.Because("%s of %s, fetched %v ago", plural(i.Keys, "signing key"), i.URL, age)
	}
}
