package cli

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// tenantHelp explains TENANT in the help of the commands that take one.
const tenantHelp = "TENANT is a name or an id. If it is the name of one tenant and the id of another, write id:ID."

// explicitTenantID returns the id in an argument of the form id:t3.
func explicitTenantID(argument string) (id string, ok bool) {
	id, ok = strings.CutPrefix(argument, "id:")
	return id, ok && isTenantID(id)
}

func isTenantID(text string) bool {
	_, err := tenancy.ParseID(text)
	return err == nil
}

func ambiguousTenant(argument, namedID string) error {
	return usage("tenant %q is ambiguous: it is the id of tenant %[1]s and the name of tenant %[2]s; use id:%[1]s or id:%[2]s", argument, namedID)
}

func unknownTenant(argument string) error {
	return &client.Problem{
		Code: apierror.NotFound, Status: http.StatusNotFound, Detail: fmt.Sprintf("there is no tenant %q", argument),
		Hint: `"nexus tenant ls" lists the tenants, and "nexus tenant create" creates one`,
	}
}

// resolveTenant returns the id of the tenant that an argument names. Looking up a name needs the permission tenant.read;
// without it, an argument in the form of an id is taken as one. An id is not checked to exist.
func resolveTenant(ctx context.Context, admin apiclient.Admin, argument string) (string, error) {
	if id, ok := explicitTenantID(argument); ok {
		return id, nil
	}
	named, err := admin.TenantByName(ctx, argument)
	switch code, isID := apiclient.ErrorCode(err), isTenantID(argument); {
	case isID && (code == types.CodeNotFound || code == types.CodeFunctionNotAllowed):
		return argument, nil
	case code == types.CodeNotFound:
		return "", unknownTenant(argument)
	case code == types.CodeFunctionNotAllowed:
		return "", fmt.Errorf("look up the tenant's name (its id needs no lookup): %w", err)
	case err != nil || !isID || named.ID == argument:
		return named.ID, err
	}
	if _, err := admin.Tenant(ctx, argument); err == nil {
		return "", ambiguousTenant(argument, named.ID)
	} else if apiclient.ErrorCode(err) != types.CodeNotFound {
		return "", err
	}
	return named.ID, nil
}

// tenantID is resolveTenant for the cluster of the command line.
func (p *program) tenantID(ctx context.Context, argument string) (string, error) {
	cluster, err := p.client()
	if err != nil {
		return "", err
	}
	return resolveTenant(ctx, cluster.API().Admin(), argument)
}
