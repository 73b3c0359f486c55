#!/usr/bin/env bash
# Checks what `make dist` has put into a folder, for this machine's architecture (docs/CONTRIBUTING.md). It needs root. Nodes run
# in namespaces of their own, so they open no port of this machine and end with this script.
#
# NEXUS_DEBIAN_ROOT may name the result of an earlier `debootstrap --variant=minbase --include=logrotate`; it is copied.
set -euo pipefail
here=$(dirname "$(realpath "$0")")

step() { printf '\n== %s\n' "$*"; }

# await repeats a command until it succeeds, for a minute.
await() {
	local end=$((SECONDS + 60))
	until "$@" >/dev/null 2>&1; do
		((SECONDS < end)) || { "$@"; return; }
		sleep 0.2
	done
}

three_voters() { "$@" cluster status | jq -e '.failures_tolerated == 1 and ([.nodes[] | select(.state == "alive")] | length) == 3'; }

# try_cluster writes through the first address and reads through the second. The rest is the operator's command line.
try_cluster() {
	local key
	await three_voters "${@:3}"
	"${@:3}" tenant create shop >/dev/null
	key=$("${@:3}" key create --name web --tenant t1 | jq -r .key)
	NEXUS_API_KEY=$key await "$binary" query --addr "$1" 'MERGE (:Checked)'
	NEXUS_API_KEY=$key "$binary" query --addr "$2" 'MATCH (c:Checked) RETURN count(c)' | jq -e '.rows == [[1]]' >/dev/null
	"${@:3}" cluster status -o table
}

unit() { sed -n "s/^$1=//p" root/lib/systemd/system/nexus.service; }

check_package() {
	step "the package in a fresh root"
	mount -t proc proc root/proc
	chroot root dpkg --install /nexus.deb
	chroot root nexus --version
	systemd-analyze verify --man=no --recursive-errors=no --root=root nexus.service
	systemd-analyze security --offline=true --threshold=20 root/lib/systemd/system/nexus.service | tail -n 1

	step "its unit's command line joins two other nodes"
	"$binary" cluster init --data acme --node n1=127.0.0.1:15476 --node n2=127.0.0.2:15476 --node n3=127.0.0.3:15476 >/dev/null
	for name in n2 n3; do "$binary" serve --config acme/$name/nexus.toml 2>$name.log & done
	cp acme/n1/* root/var/lib/nexus
	chroot root chown -R nexus: /var/lib/nexus
	local start node log=root/var/log/nexus/nexus.log
	read -ra start < <(unit ExecStart)
	chroot root setpriv --reuid "$(unit User)" --regid "$(unit Group)" --init-groups --no-new-privs --bounding-set -all "${start[@]}" >>$log 2>&1 &
	node=$!
	try_cluster 127.0.0.2:15474 127.0.0.1:15474 "$binary" --key-file acme/operator.key
	test "$(chroot root stat -c %U /proc/$node)" = nexus

	step "rotation, reload, upgrade, stop and purge"
	chroot root logrotate --force /etc/logrotate.d/nexus
	zgrep 'node started' $log.1.gz
	MAINPID=$node chroot root sh -c "$(unit ExecReload | sed 's/\$\$/$/')"
	chroot root dpkg --install /nexus.deb
	await three_voters "$binary" --key-file acme/operator.key
	kill -TERM $node
	wait $node
	grep 'node is stopping' $log
	chroot root dpkg --purge nexus
	test -f root/var/lib/nexus/node.key
}

if [ "${1:-}" = --inside ]; then
	trap '(($? == 0)) || tail n?.log root/var/log/nexus/nexus.log' EXIT
	binary=$PWD/bin/nexus
	ip link set lo up
	"$2"
	exit
fi

for program in lintian systemd-analyze debootstrap dockerfile-utils docker-compose jq ip unshare; do
	command -v $program >/dev/null || { echo "check.sh: $program is not installed" >&2; exit 1; }
done
((EUID == 0)) || { echo "check.sh: installing into a fresh root needs root" >&2; exit 1; }
dist=$(realpath "${1:-bin/dist}") arch=$(dpkg --print-architecture) work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
made() { echo "$dist/$(grep -o "nexus_.*$1\$" "$dist/SHA256SUMS")"; }
cd "$work"

step "checksums and linters"
(cd "$dist" && sha256sum --check SHA256SUMS)
tar --strip-components=1 -xf "$(made "linux_$arch.tar.gz")"
jq -r '.metadata.component.hashes[0].content + "  bin/nexus"' "$(made "linux_$arch.cdx.json")" | sha256sum --check
lintian --allow-root --fail-on error,warning "$(made "$arch.deb")"
dockerfile-utils lint "$here/Dockerfile"
docker-compose --file "$here/compose.yaml" --profile tools config --quiet

if [ -n "${NEXUS_DEBIAN_ROOT:-}" ]; then
	cp -a "$NEXUS_DEBIAN_ROOT" root
else
	debootstrap --variant=minbase --include=logrotate bookworm root >/dev/null
fi
cp "$(made "$arch.deb")" root/nexus.deb
unshare --net --pid --mount-proc --kill-child "$here/check.sh" --inside check_package
step "passed. Not run: systemd itself, Docker, and the binaries of other targets"
