import java.util.*;
import java.util.concurrent.Callable;
import java.util.stream.*;
import org.neo4j.driver.*;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.*;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.neo4j.Neo4jVectorStore;
import org.springframework.ai.vectorstore.neo4j.Neo4jVectorStore.Neo4jDistanceType;

/** Spring AI's vector store. Prints one line a step. NEO4J_URI and NEO4J_PASSWORD name the server, whose database must be empty. */
public class Notes {
    /** Stands in for an embedding model: a coordinate counts one word of a fixed list. */
    static class WordCounts implements EmbeddingModel {
        static final List<String> WORDS = List.of("red", "blue", "apple", "car", "sky", "road");

        @Override public float[] embed(String text) {
            float[] vector = new float[WORDS.size()];
            for (int i = 0; i < vector.length; i++) vector[i] = 0.1f + 0.7f * Collections.frequency(List.of(text.split(" ")), WORDS.get(i));
            return vector;
        }
        @Override public float[] embed(Document document) { return embed(document.getText()); }
        @Override public int dimensions() { return WORDS.size(); }
        @Override public EmbeddingResponse call(EmbeddingRequest request) {
            var texts = request.getInstructions();
            return new EmbeddingResponse(IntStream.range(0, texts.size()).mapToObj(i -> new Embedding(embed(texts.get(i)), i)).toList());
        }
    }

    static void step(String name, Callable<Object> body) throws Exception { System.out.println(name + ": " + body.call()); }

    static List<String> search(Neo4jVectorStore store, SearchRequest.Builder request) {
        return store.similaritySearch(request.build()).stream().map(d -> {
            var metadata = new TreeMap<>(d.getMetadata());
            metadata.remove("distance");
            return String.format(Locale.ROOT, "%s '%s' %s %.4f", d.getId(), d.getText(), metadata, d.getScore());
        }).toList();
    }

    static SearchRequest.Builder near(String text) { return SearchRequest.builder().query(text).topK(10); }

    static void tour(Driver driver, Neo4jDistanceType distance) throws Exception {
        String name = distance.name().toLowerCase(Locale.ROOT);
        var store = Neo4jVectorStore.builder(driver, new WordCounts()).initializeSchema(true).embeddingDimension(WordCounts.WORDS.size())
            .distanceType(distance).label(name).indexName(name + "-index").constraintName(name + "_id").build();
        Callable<Object> stored = () -> driver.executableQuery("MATCH (n:" + name + ") RETURN properties(n) ORDER BY n.id").execute().records().stream()
            .map(r -> new TreeMap<>(r.get(0).asMap())).toList();
        step(name + " schema", () -> {
            store.afterPropertiesSet();
            store.afterPropertiesSet();
            return driver.executableQuery("SHOW INDEXES YIELD type, labelsOrTypes, properties, state WHERE labelsOrTypes = [$label] RETURN type, properties, state ORDER BY type")
                .withParameters(Map.of("label", name)).execute().records().stream().map(r -> r.values()).toList();
        });
        // Neo4j computes scores from quantized vectors by default, which are far off in so few dimensions.
        for (String statement : List.of("DROP INDEX `%1$s-index`", "CREATE VECTOR INDEX `%1$s-index` FOR (n:%1$s) ON n.embedding "
                + "OPTIONS {indexConfig: {`vector.similarity_function`: '%1$s', `vector.quantization.enabled`: false}}", "CALL db.awaitIndexes()"))
            driver.executableQuery(statement.formatted(name)).execute();
        step(name + " add", () -> {
            store.add(List.of(new Document("a", "red apple", Map.of("year", 2020, "kind", "food")), new Document("b", "red car on a road", Map.of("year", 2023, "kind", "thing")),
                new Document("c", "blue blue sky", Map.of("year", 2024, "kind", "place", "open", true))));
            return stored.call();
        });
        step(name + " search", () -> search(store, near("red apple apple")));
        step(name + " nearest", () -> search(store, near("blue sky").topK(1)));
        step(name + " threshold", () -> search(store, near("red apple").similarityThreshold(0.9)));
        for (String filter : List.of("year >= 2023", "kind in ['food', 'place'] && year < 2024", "kind nin ['food'] || open == true", "NOT (kind == 'thing')"))
            step(name + " filter " + filter, () -> search(store, near("red apple apple").filterExpression(filter)));
        step(name + " replace", () -> { store.add(List.of(new Document("a", "blue car", Map.of("year", 2025)))); return search(store, near("blue car").topK(1)); });
        step(name + " delete by id", () -> { store.delete(List.of("a", "unknown")); return search(store, near("blue sky")); });
        step(name + " delete by filter", () -> { store.delete("kind == 'thing'"); return stored.call(); });
    }

    public static void main(String[] args) throws Exception {
        var config = Config.builder().withLogging(Logging.none()).withTelemetryDisabled(true).build();
        try (var driver = GraphDatabase.driver(System.getenv("NEO4J_URI"), AuthTokens.basic("neo4j", System.getenv("NEO4J_PASSWORD")), config)) {
            for (var distance : Neo4jDistanceType.values()) tour(driver, distance);
        }
    }
}
