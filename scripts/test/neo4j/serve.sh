#!/usr/bin/env bash
# serve.sh DIRECTORY PORT [LANGUAGE] runs Neo4j Community in the foreground, with Bolt on 127.0.0.1:PORT and nothing else.
#
#   5    Neo4j 5.26 with APOC, the default. It needs Java 17 or later.
#   25   Neo4j 2026.08, whose databases speak Cypher 25. It needs Java 21 or later. Maven Central has no APOC for it.
#
# Maven downloads the jars once from Maven Central. Usage reports and the broadcasts of fleet discovery are off.
set -euo pipefail
case ${3:-5} in
5) neo4j=5.26.30 apoc=5.26.19 least_java=17 ;;
25) neo4j=2026.08.1 apoc='' least_java=21 ;;
*) echo "the language is 5 or 25" >&2 && exit 2 ;;
esac
jars=${XDG_CACHE_HOME:-$HOME/.cache}/neo4j-$neo4j
mkdir -p "${1:?name a directory}"/{conf,plugins}
home=$(cd "$1" && pwd) port=${2:?name a port}

# find_java prints the first Java that is new enough: that of JAVA_HOME, of PATH, or of the system's packages.
find_java() {
  local java version
  for java in ${JAVA_HOME:+"$JAVA_HOME/bin/java"} java /usr/lib/jvm/*/bin/java; do
    version=$("$java" -XshowSettings:properties -version 2>&1 | sed -n 's/.*java.specification.version = \([0-9]*\).*/\1/p') || continue
    if [ "${version:-0}" -ge "$least_java" ]; then echo "$java" && return; fi
  done
  echo "Neo4j $neo4j needs Java $least_java or later: install it, or set JAVA_HOME" >&2
  return 1
}
java=$(find_java)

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

cat >"$home/conf/neo4j.conf" <<END
dbms.usage_report.enabled=false
client.allow_telemetry=false
server.bolt.telemetry.enabled=false
dbms.security.auth_enabled=false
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
if [ -n "$apoc" ]; then
  download apoc "org.neo4j.procedure:apoc-core:$apoc" "org.neo4j.procedure:apoc-common:$apoc"
  cp "$jars"/apoc/apoc-*.jar "$home/plugins"
  echo apoc.import.file.enabled=true >"$home/conf/apoc.conf" # apoc.import.graphml needs it, also for bytes
  echo 'dbms.security.procedures.unrestricted=apoc.*' >>"$home/conf/neo4j.conf"
  flags+=(-cp "$jars/lib/*:$jars/apoc/*") main=CommunityEntryPoint
else
  # A release that does not know one of these settings refuses to start, which is safer than ignoring it.
  printf '%s\n' dbms.fleet_manager.enabled=false server.fleet_discovery.enabled=false db.query.default_language=CYPHER_25 >>"$home/conf/neo4j.conf"
  flags+=(-cp "$jars/lib/*" --add-opens=java.base/java.util.concurrent=ALL-UNNAMED --enable-native-access=ALL-UNNAMED) main=Neo4jCommunity
fi
exec "$java" "${flags[@]}" -XX:+UseG1GC -Dfile.encoding=UTF-8 -Duser.timezone=UTC \
  --add-opens=java.base/{java.nio,java.io,sun.nio.ch}=ALL-UNNAMED "org.neo4j.server.$main" --home-dir="$home" --config-dir="$home/conf"
