package io.millrace.deploy.demo;

import io.millrace.values.text.Utf8;
import java.util.ArrayList;
import java.util.List;

/** The tutorial's statements: kept as it prints them, with the broker's address in place of its own. */
public record Tutorial(List<Statement> statements) {
    /** The Distributed table over {@code github}, on several shards. */
    static final String ALL_SHARDS = "github_all";
    private static final String TUTORIALS_BROKER = "kafka_host:9092";

    /**
     * One statement.
     *
     * @param title its first words, for the screen
     * @param database where it runs
     * @param sql without a semicolon
     */
    public record Statement(String title, String database, String sql) {}

    public static Tutorial with(String bootstrap) {
        return new Tutorial(
                List.of(new Statement("CREATE DATABASE KafkaEngine", "default", text("1_database.sql", bootstrap)),
                        new Statement("CREATE TABLE github … ENGINE = MergeTree", SqlOverHttp.DATABASE,
                                text("2_github.sql", bootstrap)),
                        new Statement("CREATE TABLE github_queue … ENGINE = Kafka", SqlOverHttp.DATABASE,
                                text("3_github_queue.sql", bootstrap)),
                        new Statement("CREATE MATERIALIZED VIEW github_mv TO github", SqlOverHttp.DATABASE,
                                text("4_github_mv.sql", bootstrap))));
    }

    /** The same, with a Distributed table between the view and {@code github}. */
    Tutorial sharded() {
        List<Statement> all = new ArrayList<>(statements);
        Statement view = all.removeLast();
        all.add(new Statement("CREATE TABLE " + ALL_SHARDS + " … ENGINE = Distributed", view.database(),
                "CREATE TABLE " + ALL_SHARDS + " AS github ENGINE = Distributed(default, " + view.database()
                        + ", github, cityHash64(repo_name))"));
        all.add(new Statement(view.title().replace("TO github", "TO " + ALL_SHARDS), view.database(),
                view.sql().replace("TO github", "TO " + ALL_SHARDS)));
        return new Tutorial(all);
    }

    private static String text(String name, String bootstrap) {
        String sql = Utf8.resource(Tutorial.class, name).strip();
        return (sql.endsWith(";") ? sql.substring(0, sql.length() - 1) : sql).replace(TUTORIALS_BROKER, bootstrap);
    }
}
