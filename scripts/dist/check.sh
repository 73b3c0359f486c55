#!/usr/bin/env bash
# Checks what `make dist` has put into a folder, for this machine's architecture (docs/CONTRIBUTING.md). It needs root. Nodes run
# in namespaces of their own, so they open no port of this machine and end with this script.
#
# NEXUS_DEBIAN_ROOT may name the result of an earlier `debootstrap --variant=minbase --include=logrotate,systemd,dbus,ca-certificates`; it is copied.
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

# machine runs a command in the booted root.
machine() { nsenter --target "$init" --all env -i PATH=/usr/sbin:/usr/bin "$@"; }
unit() { machine systemctl show --value --property "$1" nexus; }
unit_is() { test "$(unit "$1")" = "$2"; }

check_package() {
	step "the package on a fresh Debian with systemd"
	systemd-nspawn --quiet --boot --directory root --register=no --keep-unit --link-journal=no --resolv-conf=off --console=read-only >boot.log 2>&1 &
	local nspawn=$! init node log=root/var/log/nexus/nexus.log operator=("$binary" --key-file acme/operator.key)
	await pgrep --parent $nspawn --exact systemd
	init=$(pgrep --parent $nspawn --exact systemd)
	await machine systemctl is-active multi-user.target
	machine dpkg --install /nexus.deb
	machine nexus --version
	machine systemd-analyze verify --man=no nexus.service
	machine systemd-analyze security --threshold=20 nexus.service | tail -n 1

	step "its service joins two other nodes"
	"$binary" cluster init --data acme --node n1=127.0.0.1:15476 --node n2=127.0.0.2:15476 --node n3=127.0.0.3:15476 >/dev/null
	for name in n2 n3; do "$binary" serve --config acme/$name/nexus.toml 2>$name.log & done
	cp acme/n1/* root/var/lib/nexus
	machine chown -R nexus: /var/lib/nexus
	machine systemctl enable --now nexus
	try_cluster 127.0.0.2:15474 127.0.0.1:15474 "${operator[@]}"
	node=$(unit MainPID)
	test "$(machine stat -c %U "/proc/$node")" = nexus
	machine grep -E '^CapBnd:\s0+$' "/proc/$node/status"
	machine findmnt --task "$node" --target /usr --options ro # systemd goes on without a sandbox that it cannot set up

	step "rotation, reload and upgrade keep the process"
	machine logrotate --force /etc/logrotate.d/nexus
	zgrep 'node started' $log.1.gz
	machine systemctl reload nexus
	await grep -i reload $log
	machine dpkg --install /nexus.deb
	unit_is MainPID "$node"

	step "it is restarted after a crash, but not with a wrong setting"
	machine systemctl kill --signal=KILL --kill-whom=main nexus
	await unit_is NRestarts 1
	await three_voters "${operator[@]}"
	machine grep -E '^Max core file size +0 +0 ' "/proc/$(unit MainPID)/limits"
	machine grep -x 00000000 "/proc/$(unit MainPID)/coredump_filter"
	machine systemctl kill --signal=SEGV --kill-whom=main nexus # Go handles it, as it does a panic
	await unit_is NRestarts 2
	grep SIGSEGV $log
	test -z "$(find root/var/lib -name 'core*' -type f -newer root/nexus.deb -not -path '*/dpkg/*')"
	await three_voters "${operator[@]}"
	machine systemctl stop nexus
	unit_is ExecMainStatus 0
	grep 'node is stopping' $log
	echo NEXUS_MEMORY_BUDGET=much >root/etc/default/nexus
	machine systemctl start nexus
	await unit_is ActiveState failed
	unit_is ExecMainStatus 2

	step "a purge stops it, and keeps its data"
	: >root/etc/default/nexus
	machine systemctl start nexus
	await three_voters "${operator[@]}"
	machine dpkg --purge nexus
	unit_is MainPID 0
	test -f root/var/lib/nexus/node.key
	kill $nspawn
	wait $nspawn
}

# The base of the Dockerfile's first stage is the fresh Debian with this machine's Go and its caches, so nothing is downloaded.
check_image() {
	step "the image is built"
	local podman=(podman --root "$PWD/images" --runroot "$PWD/run" --tmpdir "$PWD/podman" --runtime runc --cgroup-manager cgroupfs --events-backend none)
	tar -C root -c . | "${podman[@]}" import --quiet --change 'ENV PATH=/usr/local/go/bin:/usr/bin' - localhost/base
	"${podman[@]}" build --from localhost/base --pull=never --network host --isolation chroot --layers=false \
		--volume "$(go env GOROOT):/usr/local/go:ro" --volume "$(go env GOMODCACHE):/root/go/pkg/mod" --volume "$(go env GOCACHE):/root/.cache/go-build" \
		--build-arg VERSION=1.2.3 --file "$here/Dockerfile" --tag localhost/nexus "$here/../.."
	local run=("${podman[@]}" run --pull=never --network host --read-only --cap-drop all --security-opt no-new-privileges)
	"${run[@]}" --rm localhost/nexus --version | grep -F 1.2.3

	step "a second container has the data of the first"
	for count in 1 2; do
		"${run[@]}" --detach --name nexus --volume nexus:/data --env NEXUS_MODE=standalone --env NEXUS_DATA_DIR=/data \
			--env NEXUS_HTTP_LISTEN=:15474 --env NEXUS_HTTP_INSECURE=true localhost/nexus
		await "${podman[@]}" cp nexus:/data/default.key .
		await "$binary" query --key-file default.key 'RETURN 1'
		"$binary" query --key-file default.key 'CREATE (:Start) RETURN COUNT { (:Start) }' | jq -e ".rows == [[$count]]"
		"${podman[@]}" stop nexus
		test "$("${podman[@]}" wait nexus)" = 0
		"${podman[@]}" rm nexus
	done
}

if [ "${1:-}" = --inside ]; then
	trap '(($? == 0)) || tail ./*.log root/var/log/nexus/nexus.log' EXIT
	binary=$PWD/bin/nexus
	ip link set lo up
	"$2"
	exit
fi

for program in lintian systemd-nspawn podman runc debootstrap dockerfile-utils docker-compose go jq ip pgrep unshare; do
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
	debootstrap --variant=minbase --include=logrotate,systemd,dbus,ca-certificates bookworm root >/dev/null
fi
go -C "$here" mod download
unshare --net --pid --mount-proc --kill-child "$here/check.sh" --inside check_image
cp "$(made "$arch.deb")" root/nexus.deb
unshare --net --pid --mount-proc --kill-child "$here/check.sh" --inside check_package
step "passed. Not run: Docker itself, and the binaries of other targets"
