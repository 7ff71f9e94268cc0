package io.millrace.client.pipe;

import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of {@code millrace pipe}, and the query that it asks for. */
@Command(name = "millrace pipe", header = "From a Kafka topic to a table, or to Iceberg.", customSynopsis = "millrace pipe [OPTIONS] BROKERS [TOPIC]", description = """

                Takes a sample of the topic, and prints the SQL of a pipeline with the reasons for its choices.
                Nothing is created without --create, and no consumer group is touched.

                  ./millrace pipe localhost:9092                       list the topics
                  ./millrace pipe localhost:9092 clicks                propose a pipeline
                  ./millrace pipe localhost:9092 clicks --create       create it, and wait for the first rows
                  ./millrace pipe localhost:9092 clicks > clicks.sql   edit it, then run it with sql --file
                  ./millrace pipe localhost:9092 clicks --folder web/  write it into a folder, for millrace apply
                  ./millrace pipe kafka:9092 orders --registry http://registry:8081
                  ./millrace pipe kafka:9093 logs --set kafka_security_protocol=SASL_SSL \\
                      --set kafka_sasl_mechanism=PLAIN --set kafka_sasl_username=ann --kafka-password-file secret

                A topic of Debezium's becomes a mirror of its source table. With * in TOPIC, all such topics become a database:

                  ./millrace pipe kafka:9092 'shop.public.*' --create
                With --source, it names what will not arrive and the connector's settings, and the mirror verifies itself:
                  ./millrace pipe kafka:9092 'shop.public.*' --source shop_db --create

                BROKERS is host:port[,host:port] as the node reaches them. A word without a port is a named collection.

                With --lake, the rows go to an Apache Iceberg table in the lake's folder DATABASE/TABLE:

                  ./millrace pipe kafka:9092 clicks --lake s3://bucket/lake \\
                      --lake-key AKIA... --lake-secret-file secret
                  ./millrace pipe kafka:9092 clicks --lake my_collection --beside-table
                  ./millrace pipe kafka:9092 clicks --lake lake/      a directory in the node's user_files_path
                  ./millrace pipe kafka:9092 clicks --lake my_collection --catalog https://catalog/api \\
                      --catalog-credential-file login --set storage_warehouse=main

                For the topics of a whole database, each table in the lake follows its updates and deletes:

                  ./millrace pipe kafka:9092 'shop.public.*' --lake my_collection --create
                """)
final class PipeOptions {
    @Option(names = "--create", description = "run the statements, and wait for the first rows")
    boolean creates;

    @Option(names = "--folder", paramLabel = "DIR", description = "write the statements into a folder for millrace apply")
    @Nullable
    Path folder;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "how long --create waits; 60 if not given, 0 for not at all")
    @Within(least = 0, most = 86_400)
    int waitSeconds = 60;

    @Option(names = "--table", paramLabel = "NAME", description = "the table to create; named after the topic if not given")
    String table = "";

    @Option(names = "--into", paramLabel = "DATABASE", description = "the database to create for a TOPIC with *; named after its first word if not given")
    String into = "";

    @Option(names = "--group", paramLabel = "NAME", description = "the consumer group; a new one if not given")
    String group = "";

    @Option(names = "--format", paramLabel = "NAME", description = "of the messages, such as CSV; detected if not given")
    String format = "";

    @Option(names = "--structure", paramLabel = "COLUMNS", description = "the table's columns, as in 'id UInt64, at DateTime'")
    String structure = "";

    @Option(names = "--limit", paramLabel = "COUNT", description = "messages in the sample; 1000 if not given")
    String limit = "";

    @Option(names = "--since", paramLabel = "TIME", description = "sample from a time in UTC, and not the newest messages")
    String since = "";

    @Option(names = "--registry", paramLabel = "URL", description = "the schema registry, for Avro and Protobuf")
    String registry = "";

    @Option(names = "--source", paramLabel = "COLLECTION", description = "a named collection with a read-only login for a mirror's PostgreSQL or MySQL")
    String source = "";

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "a setting of the Kafka table or the Iceberg table; may be repeated")
    List<String> settings = new ArrayList<>();

    @Option(names = "--kafka-password-file", paramLabel = "FILE", description = "holds the value of kafka_sasl_password")
    @Nullable
    Path passwordFile;

    @Option(names = "--lake", paramLabel = "PLACE", description = "write to Iceberg: a URL in S3, a named collection, or a directory with a /")
    String lake = "";

    @Option(names = "--beside-table", description = "fill a MergeTree table too, since Millrace cannot query the lake")
    boolean isBesideTable;

    @Option(names = "--lake-key", paramLabel = "ID", description = "the access key for the lake's bucket")
    String lakeKey = "";

    @Option(names = "--lake-secret-file", paramLabel = "FILE", description = "holds the secret of that key")
    @Nullable
    Path lakeSecretFile;

    @Option(names = "--catalog", paramLabel = "URL", description = "the lake's REST catalog, which chooses the table's folder")
    String catalog = "";

    @Option(names = "--catalog-credential-file", paramLabel = "FILE", description = "holds CLIENT_ID:CLIENT_SECRET for the catalog")
    @Nullable
    Path catalogCredentialFile;

    /** @param words the brokers and the topic */
    String query(List<String> words) throws IOException {
        if (words.isEmpty() || words.size() > 2) {
            throw new UsageException(
                    "Write: millrace pipe BROKERS [TOPIC], as in millrace pipe localhost:9092 clicks. See --help");
        }
        Map<String, String> options = new LinkedHashMap<>();
        options.put("table", table);
        options.put("database", into);
        options.put("group", group);
        options.put("format", format);
        options.put("structure", structure);
        options.put("limit", limit);
        options.put("since", since);
        options.put("lake", lake);
        options.values().removeIf(String::isEmpty);
        if (!into.isEmpty() && !words.getLast().contains("*")) {
            throw new UsageException("--into needs a TOPIC with *. For one topic, choose the database with --database");
        }
        if (folder != null && (creates || words.size() == 1)) {
            throw new UsageException(creates ? "With --folder, millrace apply creates the pipeline. Leave --create out"
                    : "--folder needs a TOPIC");
        }
        if (words.size() == 1 && (creates || !options.isEmpty())) {
            throw new UsageException(
                    "--" + (creates ? "create" : options.keySet().iterator().next()) + " needs a TOPIC");
        }
        options.putAll(tableSettings());
        options.putAll(lakeOptions());
        String brokers = words.getFirst();
        List<String> arguments = new ArrayList<>(
                List.of(brokers.matches("\\w+") ? SqlText.identifier(brokers) : SqlText.string(brokers)));
        words.stream().skip(1).map(SqlText::string).forEach(arguments::add);
        options.forEach((name, value) -> arguments.add(SqlText.quotedIdentifier(name) + " = " + literal(name, value)));
        return "SELECT * FROM " + (words.size() == 1 ? "kafkaTopics(" : "proposePipeline(")
                + String.join(", ", arguments) + ")";
    }

    private Map<String, String> tableSettings() throws IOException {
        Map<String, String> given = new LinkedHashMap<>();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new UsageException("--set takes NAME=VALUE, as in --set kafka_num_consumers=2");
            }
            given.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        if (!registry.isEmpty()) {
            given.put("format_avro_schema_registry_url", registry);
        }
        if (!source.isEmpty()) {
            given.put("kafka_mirror_source", source);
        }
        if (passwordFile != null) {
            given.put("kafka_sasl_password", secretIn(passwordFile, "--kafka-password-file"));
        }
        return given;
    }

    private Map<String, String> lakeOptions() throws IOException {
        Map<String, String> given = new LinkedHashMap<>();
        if (isBesideTable) {
            given.put("beside_table", "1");
        }
        if (!catalog.isEmpty()) {
            given.put("storage_catalog_url", catalog);
        }
        if (catalogCredentialFile != null) {
            given.put("storage_catalog_credential", secretIn(catalogCredentialFile, "--catalog-credential-file"));
        }
        if (lakeKey.isEmpty() != (lakeSecretFile == null)) {
            throw new UsageException("Give both --lake-key and --lake-secret-file, or neither");
        }
        if (lakeSecretFile != null) {
            given.put("storage_aws_access_key_id", lakeKey);
            given.put("storage_aws_secret_access_key", secretIn(lakeSecretFile, "--lake-secret-file"));
        }
        if (lake.isEmpty() && !given.isEmpty()) {
            throw new UsageException("Name the lake too, as in --lake s3://bucket/lake. See --help");
        }
        return given;
    }

    private static String secretIn(Path file, String option) throws IOException {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new UsageException(option + " " + file + " cannot be read");
        }
        return Files.readString(file).replaceFirst("\\r?\\n\\z", "");
    }

    /** Names, passwords and delimiters stay texts, whatever they look like. */
    private static String literal(String name, String value) {
        boolean isNumber = value.matches("0|[1-9]\\d{0,17}")
                && !name.matches(
                        "table|database|group|lake|kafka_mirror_source|storage_.*|.*(sasl|client_id|delimiter).*");
        return isNumber ? value : SqlText.string(value);
    }
}
