#!/usr/bin/env bash
# Checks scheduled backups against a real S3-compatible server (docs/CONTRIBUTING.md): check.sh NEXUS_BINARY.
# It needs weed (SeaweedFS), rclone, curl 7.75 or later, and jq. All processes use the 100 loopback ports from $PORT on.
set -euo pipefail
nexus=$(realpath "$1") port=${PORT:-32400}
for program in weed rclone curl jq; do command -v $program >/dev/null || { echo "$program is not installed" >&2; exit 2; }; done
work=$(mktemp -d)
cd "$work"
declare -A pids
finish() {
	local code=$?
	{ kill -9 "${pids[@]}"; wait; } 2>/dev/null || true
	((code == 0)) || tail -n 15 ./*.log >&2
	rm -rf "$work" /tmp/seaweedfs-{master-grpc-$((port + 82)),volume-grpc-$((port + 84)),filer-grpc-$((port + 86)),s3-grpc-$((port + 87))}.sock
}
trap finish EXIT

unset "${!AWS_@}" "${!NEXUS_@}" "${!RCLONE_@}"
endpoint=http://127.0.0.1:$((port + 80)) target=s3://backups/prod
export HOME=$work AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL=$endpoint AWS_ACCESS_KEY_ID=check AWS_SECRET_ACCESS_KEY=the-secret-of-check
export RCLONE_CONFIG=/dev/null RCLONE_S3_PROVIDER=SeaweedFS RCLONE_S3_ENDPOINT=$endpoint
export RCLONE_S3_ACCESS_KEY_ID=$AWS_ACCESS_KEY_ID RCLONE_S3_SECRET_ACCESS_KEY=$AWS_SECRET_ACCESS_KEY
export NEXUS_MEMORY_BUDGET=1GiB NEXUS_RAFT_TIMEOUT_FACTOR=2 NEXUS_ADDR=127.0.0.1:$port,127.0.0.1:$((port + 10)),127.0.0.1:$((port + 20))
members=(--node "n1=127.0.0.1:$((port + 2))" --node "n2=127.0.0.1:$((port + 12))" --node "n3=127.0.0.1:$((port + 22))")

step() { printf '\n== %s (%d s)\n' "$*" $SECONDS; }
fail() { echo "FAILED: $*" >&2; exit 1; }
now() { date -u +%Y-%m-%dT%H:%M:%S.%3NZ; }
seconds() { date -d "$1" +%s.%3N; }
destroy() { for name; do kill -9 "${pids[$name]}"; done; for name; do wait "${pids[$name]}" 2>/dev/null || true; unset "pids[$name]"; done; }

# await repeats a command until it succeeds, for three minutes.
await() {
	local end=$((SECONDS + 180))
	until "$@" >/dev/null 2>&1; do
		((SECONDS < end)) || { "$@" || fail "$*"; }
		sleep 0.5
	done
}

s3() {
	curl -fsS -m 10 --aws-sigv4 aws:amz:us-east-1:s3 --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
		-H "x-amz-content-sha256: $(sha256sum </dev/null | cut -c1-64)" -X "$1" "$endpoint/$2"
}

start_storage() {
	mkdir -p weed
	jq -n '{identities: [{name: "check", actions: ["Admin", "Read", "Write", "List"],
		credentials: [{accessKey: env.AWS_ACCESS_KEY_ID, secretKey: env.AWS_SECRET_ACCESS_KEY}]}]}' >s3.json
	weed server -dir weed -ip 127.0.0.1 -ip.bind 127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB 256 -volume.max 32 \
		-master.port $((port + 81)) -master.port.grpc $((port + 82)) -volume.port $((port + 83)) -volume.port.grpc $((port + 84)) \
		-filer.port $((port + 85)) -filer.port.grpc $((port + 86)) -filer.localSocket "$work/filer.sock" \
		-s3 -s3.config s3.json -s3.iam=false -s3.port $((port + 80)) -s3.port.grpc $((port + 87)) -s3.port.iceberg 0 \
		-s3.localSocket "$work/s3.sock" >>weed.log 2>&1 &
	pids[weed]=$!
	await s3 GET ""
}

start_node() { "$nexus" serve --config "$1/$2/nexus.toml" "${@:3}" >>"$2.log" 2>&1 & pids[$2]=$!; }
start_backed_node() {
	start_node old "$1" --backup.target $target --backup.schedule 20s --backup.retention 3m --backup.secret_file secret --backup.s3_endpoint "$endpoint"
}
address() { echo "127.0.0.1:$((port + 10 * (${1#n} - 1)))"; }
get() { curl -fsS -m 20 -H "Authorization: Bearer $NEXUS_API_KEY" "$(address "$1")$2"; }
query() { "$nexus" query --key-file "$1.key" "$2"; }
digests() { get "$1" /cluster/digest | jq -c '[.databases[] | select(.tenant_id != "t3") | {tenant_id, database, digest}] | sort'; }
agree() { [[ $(digests n1) == "$(digests n2)" && $(digests n2) == "$(digests n3)" ]]; }
# shows NODE FIELD MOMENT: a time in the node's status is after a moment.
shows() { get "$1" /cluster/status | jq -e --arg after "$3" ".backups.$2 > \$after and .backups.error == null"; }
backups_check() { "$nexus" doctor | jq -c '.. | objects | select(.check == "backups")' || true; }
all_report() { [[ $(backups_check | jq -r .result | grep -c "$1") == 3 ]]; }

# write TENANT numbers its writes, and notes when each was acknowledged.
write() {
	local i=1 node=0
	while sleep 0.1; do
		if curl -fs -m 5 -o /dev/null -H "Authorization: Bearer $(<"$1.key")" -H 'Content-Type: application/json' "127.0.0.1:$((port + 10 * node))/cypher" \
			-d "{\"query\": \"MERGE (:Write {i: $i})\"}"; then
			echo "$((i++)) $(now)" >>"$1.acked"
		else
			node=$(((node + 1) % 3))
		fi
	done
}

# refused TEXT COMMAND...: the command fails within 20 s, says the text, and tells no secret.
refused() {
	local began=$SECONDS said
	said=$("${@:2}" 2>&1) && fail "it succeeded: ${*:2}"
	echo "$((SECONDS - began)) s: $said"
	[[ $said == *"$1"* && $said != *the-secret* ]] && ((SECONDS - began <= 20)) || fail "want \"$1\""
}

step "the storage, with 1 100 files of somebody else that are listed before the backups"
start_storage
s3 PUT backups
mkdir foreign
for i in $(seq 1100); do echo "$i" >"foreign/0-note-$i"; done
await rclone copy --transfers 16 --no-check-dest foreign :s3:backups/prod

step "mistakes"
refused "does not exist" "$nexus" backup list s3://wrong/prod
refused "check the credentials" env AWS_SECRET_ACCESS_KEY=the-secret-is-wrong "$nexus" backup list $target
refused "no S3 credentials" env -u AWS_ACCESS_KEY_ID -u AWS_SECRET_ACCESS_KEY "$nexus" backup list $target
refused "cannot reach" "$nexus" backup verify $target --s3-endpoint "http://127.0.0.1:$((port + 99))"

step "three nodes, enough data for uploads in parts, and two writers"
head -c 32 /dev/urandom | base64 >secret
"$nexus" cluster init --data old "${members[@]}" >/dev/null 2>&1
NEXUS_API_KEY=$(<old/operator.key)
export NEXUS_API_KEY
for node in n1 n2 n3; do start_backed_node $node; done
await "$nexus" cluster status
for tenant in t1 t2 t3; do
	"$nexus" tenant create "tenant-$tenant" --plan pro >/dev/null
	"$nexus" key create --name writer --tenant $tenant 2>/dev/null | jq -r .key >$tenant.key
done
for _ in $(seq 12); do query t1 'UNWIND range(1, 1000) AS i CREATE (:Blob {ids: [j IN range(1, 80) | randomUUID()]})' >/dev/null; done
for tenant in t2 t3; do write $tenant & pids[$tenant]=$!; done
await shows n1 last_backup_at "$(now)"
first=$("$nexus" backup list $target | jq -r '.backups[-1].file')
"$nexus" backup list $target | jq -e '.backups[0].bytes > 16 * 1024 * 1024' >/dev/null || fail "the backup has only one part"
left_behind=${first#s3://}
s3 POST "${left_behind/prod\/2/prod\/1}?uploads=" >/dev/null # as a killed node leaves it
s3 POST "backups/prod/foreign.bin?uploads=" >/dev/null

step "the node that is taking a backup is killed"
backing() {
	for victim in n1 n2 n3; do [[ $(grep -Eo 'backup (started|finished)|backups are failing' $victim.log | tail -1) == *started ]] && return; done
	return 1
}
await eval '! backing'
await backing
destroy "$victim"
killed=$(now) other=$([[ $victim == n1 ]] && echo n2 || echo n1)
await shows "$other" last_backup_at "$killed"
echo "killed $victim at $killed; the next backup is of $(get "$other" /cluster/status | jq -r .backups.last_backup_at)"
start_backed_node "$victim"
await "$nexus" cluster status

step "the storage hangs, then is down"
kill -STOP "${pids[weed]}"
away=$(now) acked=$(wc -l <t3.acked)
sleep 20
destroy weed
await all_report failure
backups_check | head -1
get n1 /metrics | grep -x 'nexus_backup_failing 1'
start_storage
back=$(now)
echo "away from $away to $back; one writer made $(($(wc -l <t3.acked) - acked)) writes meanwhile"
(($(wc -l <t3.acked) > acked + 50)) || fail "the outage held up the writers"
restorable() { get n1 /cluster/status | jq -e --arg after "$back" '.backups.restorable_until > $after'; }
await restorable
echo "restorable again at $(now)"
"$nexus" backup verify $target --secret-file secret --to "$back" >/dev/null # the log of the outage
for node in n1 n2 n3; do await shows $node last_backup_at "$back"; done
await all_report ok
backups_check | head -1

step "pruning"
pruned() { "$nexus" backup list $target | jq -e --arg first "$first" 'all(.backups[]; .file != $first and .note == "")'; }
await pruned
"$nexus" backup list $target -o table
! grep 'has a gap' n?.log || fail "the archive had a gap"
uploads=$(s3 GET "backups?uploads=")
[[ $uploads == *foreign.bin* && $uploads != *prod/1* ]] || fail "unfinished uploads: $uploads"
[[ $(rclone lsf :s3:backups/prod | grep -c ^0-note) == 1100 ]] || fail "files of somebody else were deleted"

step "one writer stops; then all nodes and their disks are destroyed under the other"
destroy t2
await agree
before=$(digests n1)
await shows n1 restorable_until "$(now)"
sleep $((RANDOM % 10))
destroy n1 n2 n3
died=$(now)
destroy t3
rm -rf old

step "a restore from the bucket alone"
"$nexus" backup restore $target --secret-file secret --data new "${members[@]}" 2>&1 >/dev/null | tee restore.log
restored=$(sed -n 's/^the newest moment restored is \(.*Z\): .*/\1/p' restore.log) said=$(sed -n 's/.*at most \([0-9]*\) seconds.*/\1/p' restore.log)
for node in n1 n2 n3; do start_node new $node; done
await "$nexus" cluster status
await agree
[[ $(digests n1) == "$before" ]] || fail "digests before: $before, after: $(digests n1)"
read -r count highest < <(query t3 'MATCH (w:Write) RETURN count(w), max(w.i)' | jq -r '.rows[0] | @tsv')
promised=$(awk -v until="$restored" '$2 <= until {i = $1} END {print i}' t3.acked)
lost=$(jq -n "$(seconds "$died") - $(seconds "$restored") | . * 10 | round / 10")
echo "equal digests: $before"
echo "lost $lost s (the restore said at most $said); of $(wc -l <t3.acked) writes $promised were acknowledged by then, and $count are there"
((count == highest && count >= promised)) || fail "writes from before the restored moment are missing"
jq -en "$lost <= $said and $said <= 60" >/dev/null || fail "too much was lost"

step "another client copies the prefix down, and up again"
contents() { "$nexus" backup verify "$1" --secret-file secret 2>/dev/null | jq -ce '{index, time, databases}'; }
want=$(contents $target)
rclone copy --exclude '0-note-*' :s3:backups/prod copy
rclone copy copy :s3:backups/copy
[[ $(contents copy) == "$want" && $(contents s3://backups/copy) == "$want" ]] || fail "the copies differ"
! grep -rqa -e NXLOGARC -e NXBACKUP copy || fail "a file is not encrypted"

step "backups, exports and an archive_dir by hand"
"$nexus" backup create s3://backups/manual -o table
query t3 'CREATE ()' >/dev/null
"$nexus" backup create s3://backups/manual --incremental | jq -e .incremental >/dev/null
"$nexus" backup list s3://backups/manual -o table
"$nexus" tenant export t2 s3://backups/t2.nxb >/dev/null
refused "never overwrites" "$nexus" tenant export t2 s3://backups/t2.nxb
destroy n1
start_node new n1 --backup.archive_dir archive
await "$nexus" cluster status
"$nexus" tenant import s3://backups/t2.nxb --name imported >/dev/null
archived() { rclone copy archive :s3:backups/archive && "$nexus" backup verify s3://backups/manual --archive s3://backups/archive | grep imported; }
await archived
step passed
