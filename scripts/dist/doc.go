// Command dist makes the files of a release (docs/DEPLOYMENT_GUIDE.md). It runs in the root of a git checkout.
//
//	main.go      a static binary for each target, and the checksums of all that was made
//	contents.go  what goes with a binary: manual pages, completion, documents, licences
//	sbom.go      the modules in a binary, as CycloneDX
//	pack.go      the archive, and the Debian package from the files in deb/
//	check.sh     installs and runs the results; lints the unit, the Dockerfile and compose.yaml
//	chart/       the Helm chart; scripts/dist/containers runs it and compose.yaml
//
// Invariant: no file holds the time or a path of the build. It must not import packages of the product.
package main
