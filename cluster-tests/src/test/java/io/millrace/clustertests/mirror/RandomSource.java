package io.millrace.clustertests.mirror;

import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A PostgreSQL with three tables that change at random, and its connector. Owned by the test's thread. */
public final class RandomSource {
    private static final int STATEMENTS_IN_BATCH = 40;

    private final String name;
    private final RandomGenerator random;
    private final List<ChangingTable> tables;
    private final ConnectWorker connect;
    private final PostgreSql database;
    /** By table, for the question that its last schema change raises. */
    private final Map<String, String> answers = new HashMap<>();
    /** Those of the answers that the mirror may still ask for. */
    private final Map<String, String> openAnswers = new HashMap<>();

    /**
     * @param cluster its broker runs
     * @param name    of the connector, and of the database that will mirror it
     */
    public RandomSource(Cluster cluster, String name, RandomGenerator random) throws IOException, InterruptedException {
        this.name = name;
        this.random = random;
        this.tables = Stream.of("a", "b", "c").map(table -> new ChangingTable(table, random)).toList();
        this.connect = new ConnectWorker(cluster);
        this.database = new PostgreSql(cluster);
        database.run(tables.stream().map(ChangingTable::create).collect(Collectors.joining()));
        connect.start(name, database, ConnectWorker.Encoding.JSON_WITH_SCHEMAS, Map.of());
    }

    public String topics() {
        return name + ".public.*";
    }

    ConnectWorker worker() {
        return connect;
    }

    /** Only when the mirror is equal: Debezium reads keys and defaults from the catalog as it is when it sends a change. */
    public void changeSchemas() throws IOException, InterruptedException {
        for (ChangingTable table : tables) {
            ChangingTable.SchemaChange change = table.changeSchema();
            database.run(change.sql());
            answers.put(table.name(), change.answer());
            System.out.println(change.sql().lines().findFirst().orElseThrow());
        }
        expectQuestionsAgain();
    }

    /** Call it after a restore that has taken the mirror back to before the last schema changes. */
    public void expectQuestionsAgain() {
        openAnswers.putAll(answers);
    }

    public void changeRows(int batchCount) throws IOException, InterruptedException {
        for (int batch = 0; batch < batchCount; batch++) {
            database.run(Stream.generate(() -> tables.get(random.nextInt(tables.size())).changeRows())
                    .limit(STATEMENTS_IN_BATCH)
                    .collect(Collectors.joining()));
        }
    }

    /** Answers the questions that the mirror has now. */
    void answer(SqlClient sql) throws IOException, InterruptedException {
        mirrorAt(sql).answer(openAnswers);
    }

    /** It answers the mirror's questions meanwhile. */
    public void awaitEqual(SqlClient sql, String when) throws InterruptedException {
        mirrorAt(sql).awaitEqual(when, openAnswers);
        openAnswers.clear();
    }

    private Mirror mirrorAt(SqlClient sql) {
        return new Mirror(new MirrorComparison(database, sql, name, true), _ -> true);
    }
}
