package api

import (
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/tenancy"
)

// OAuthSettings say which OAuth access tokens are accepted, and how their claims become a tenant and its permissions.
type OAuthSettings = oauth.Settings

// OAuthMetadataPath is the well-known path of the document of OAuthSettings.Metadata.
const OAuthMetadataPath = oauth.MetadataPath

// OAuth returns the effective settings, and false if no tokens are accepted.
func (s *Service) OAuth() (OAuthSettings, bool) {
	if s.tokens == nil {
		return OAuthSettings{}, false
	}
	return s.tokens.Settings(), true
}

// OAuthLacksScope reports whether p stands for an access token to which a further scope would grant f.
func OAuthLacksScope(p tenancy.Principal, f tenancy.Permission) bool { return oauth.LacksScope(p, f) }

func (s Metrics) oauthFigures() []Figure {
	if s.tokens == nil {
		return nil
	}
	seconds := -1.0
	if age, fetched := s.tokens.KeysAge(); fetched {
		seconds = age.Seconds()
	}
	return []Figure{{Name: "nexus_oauth_keys_age_seconds", Help: "Time since this node fetched the OAuth issuer's signing keys; -1 until it has.", Value: seconds}}
}
