#!/usr/bin/env bash
# serve.sh DIRECTORY PORT runs Neo4j Community with APOC in the foreground, with Bolt on 127.0.0.1:PORT and nothing else.
# It needs Java 17 or later and Maven, which downloads the jars once from Maven Central. Usage reports are off.
set -euo pipefail
neo4j=5.26.30 apoc=5.26.19
jars=${NEO4J_JARS:-${XDG_CACHE_HOME:-$HOME/.cache}/neo4j-$neo4j}
mkdir -p "${1:?name a directory}"/{conf,plugins}
home=$(cd "$1" && pwd) port=${2:?name a port}

# download DIRECTORY GROUP:ARTIFACT:VERSION… copies artifacts with their dependencies into a directory below $jars.
download() {
  local into=$jars/$1
  if [ -e "$into/complete" ]; then return; fi
  mkdir -p "$into"
  {
    echo '<project><modelVersion>4.0.0</modelVersion><groupId>local</groupId><artifactId>jars</artifactId><version>1</version><dependencies>'
    printf '%s\n' "${@:2}" | sed -E 's#(.*):(.*):(.*)#<dependency><groupId>\1</groupId><artifactId>\2</artifactId><version>\3</version></dependency>#'
    echo '</dependencies></project>'
  } >"$into/pom.xml"
  mvn -B -q -f "$into/pom.xml" dependency:copy-dependencies -DoutputDirectory="$into" >&2
  touch "$into/complete"
}
download lib "org.neo4j:neo4j:$neo4j"
download apoc "org.neo4j.procedure:apoc-core:$apoc" "org.neo4j.procedure:apoc-common:$apoc"

cp "$jars"/apoc/apoc-*.jar "$home/plugins"
echo apoc.import.file.enabled=true >"$home/conf/apoc.conf" # apoc.import.graphml needs it, also for bytes
cat >"$home/conf/neo4j.conf" <<END
dbms.usage_report.enabled=false
dbms.security.auth_enabled=false
dbms.security.procedures.unrestricted=apoc.*
server.default_listen_address=127.0.0.1
server.default_advertised_address=127.0.0.1
server.bolt.enabled=true
server.bolt.listen_address=:$port
server.bolt.advertised_address=:$port
server.http.enabled=false
server.memory.pagecache.size=1g
END

# Java's optimizing compiler would keep a core busy, and gains little on queries that run once. Benchmarks set NEO4J_JAVA.
read -ra flags <<<"${NEO4J_JAVA:--Xmx1g -XX:TieredStopAtLevel=1}"
exec java "${flags[@]}" -XX:+UseG1GC -Dfile.encoding=UTF-8 -Duser.timezone=UTC \
  --add-opens=java.base/{java.nio,java.io,sun.nio.ch}=ALL-UNNAMED \
  -cp "$jars/lib/*:$jars/apoc/*" org.neo4j.server.CommunityEntryPoint --home-dir="$home" --config-dir="$home/conf"
