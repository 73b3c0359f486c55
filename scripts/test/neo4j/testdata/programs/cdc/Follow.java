import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.neo4j.cdc.client.CDCClient;
import org.neo4j.cdc.client.model.*;
import org.neo4j.cdc.client.selector.*;
import org.neo4j.driver.AuthTokens;
import org.neo4j.driver.GraphDatabase;
import org.neo4j.driver.exceptions.ClientException;

/** Follows a database with Neo4j's client for change data capture. It fails at the first difference. */
public class Follow {
    static void same(String what, Object got, Object want) {
        if (!want.equals(got)) throw new AssertionError(what + ": got " + got + ", want " + want);
    }

    static Object number(ChangeEvent change) {
        return ((NodeEvent) change.getEvent()).getAfter().getProperties().get("number");
    }

    public static void main(String[] arguments) {
        try (var driver = GraphDatabase.driver(System.getenv("NEO4J_URI"), AuthTokens.basic("neo4j", System.getenv("NEO4J_PASSWORD")));
                var session = driver.session()) {
            session.run("CREATE CONSTRAINT FOR (o:Order) REQUIRE o.number IS NODE KEY").consume();
            session.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'").consume();
            var orders = new CDCClient(driver, Duration.ofMillis(20), NodeSelector.builder().withLabels(Set.of("Order")).build());
            var start = orders.current().block();
            for (int first = 0; first < 300; first += 100) {
                session.run("UNWIND range($n, $n + 99) AS i CREATE (:Order {number: i, day: date()})-[:HAS]->(:Line)", Map.of("n", first)).consume();
            }

            List<Object> numbers = new ArrayList<>();
            var cursor = new AtomicReference<>(start);
            for (int before = -1; numbers.size() > before; ) { // seven at a time, so it stops within transactions
                before = numbers.size();
                for (var change : orders.query(cursor.get(), cursor::set).take(7).collectList().block()) {
                    numbers.add(number(change));
                    cursor.set(change.getId());
                }
            }
            var all = LongStream.range(0, 300).boxed().toList();
            same("in pages", numbers, all);
            same("the last cursor", cursor.get(), orders.current().block());
            same("streamed", orders.stream(orders.earliest().block()).take(300).map(Follow::number).collectList().block(), all);

            session.run("MATCH (o:Order {number: 5})-[r]->() SET o.total = 9, r.count = 2").consume();
            var change = orders.stream(cursor.get()).blockFirst();
            var update = (NodeEvent) change.getEvent();
            same("the mode", change.getMetadata().getCaptureMode(), CaptureMode.DIFF);
            same("the key", update.getKeys(), Map.of("Order", List.of(Map.of("number", 5L))));
            same("the difference", update.getAfter().getProperties(), Map.of("total", 9L));
            var ofFive = RelationshipSelector.builder().withType("HAS").withStart(RelationshipNodeSelector.builder().withKey(Map.of("number", 5L)).build());
            var operations = new CDCClient(driver, ofFive.build()).query(start).map(c -> ((RelationshipEvent) c.getEvent()).getOperation());
            same("a relationship", operations.collectList().block(), List.of(EntityOperation.CREATE, EntityOperation.UPDATE));

            session.run("ALTER DATABASE neo4j REMOVE OPTION txLogEnrichment").consume();
            session.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'").consume();
            var code = orders.query(cursor.get()).map(c -> "an event").onErrorResume(ClientException.class, e -> reactor.core.publisher.Mono.just(e.code()));
            same("after a gap", code.blockFirst(), "Neo.ClientError.ChangeDataCapture.InvalidIdentifier");
        }
    }
}
