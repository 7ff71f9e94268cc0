package io.millrace.clustertests.mirror;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The engines that read and compact the tables of one namespace in a {@link RestLake}, through {@code lake_engines.py}. Owned by the test's thread. */
final class LakeEngines {
    private static final ObjectMapper JSON = new ObjectMapper();

    enum Engine {
        PYICEBERG, SPARK, TRINO, DUCKDB
    }

    private final Cluster cluster;
    private final RestLake lake;
    private final String namespace;
    /** The fields of the script's class {@code Lake}. */
    private final Map<String, String> settings;

    LakeEngines(Cluster cluster, RestLake lake, String namespace) {
        this.cluster = cluster;
        this.lake = lake;
        this.namespace = namespace;
        this.settings = new HashMap<>(Map.of("catalog", lake.catalogUrl(), "s3", lake.s3Url(), "key", SeaweedFs.KEY,
                "secret", SeaweedFs.SECRET));
    }

    /** Returns for each table the names of its columns, and then its rows, each as a JSON array. */
    Map<String, List<String>> read(Engine engine, Collection<String> tables) throws IOException, InterruptedException {
        return SourceDatabase.byTable(run(engine, "read", tables));
    }

    /** Only Spark and Trino can. */
    void compact(Engine engine, Collection<String> tables) throws IOException, InterruptedException {
        var _ = run(engine, "compact", tables);
    }

    /** Lets Spark compact a table some times while it changes, and returns which of them were committed and which refused. */
    List<String> compactBesideWriter(String table) throws IOException, InterruptedException {
        return run(Engine.SPARK, "compete", List.of(table)).lines().toList();
    }

    /** Also fails if any snapshot of the table has two rows with the same value in the first column. */
    long deleteFileCount(String table) throws IOException, InterruptedException {
        return Long.parseLong(run(Engine.PYICEBERG, "deletes", List.of(table)).strip());
    }

    private String run(Engine engine, String action, Collection<String> tables)
            throws IOException, InterruptedException {
        Path home = switch (engine) {
            case PYICEBERG, TRINO -> Programs.require("pyiceberg", "install-pyiceberg");
            case SPARK, DUCKDB -> Programs.require("lake/spark", "install-spark");
        };
        if (engine == Engine.SPARK) {
            settings.put("spark_jars", Programs.require("lake/spark-jars", "install-spark").toString());
        } else if (engine == Engine.TRINO && !settings.containsKey("trino")) {
            settings.put("trino", startTrino());
        }
        List<String> command = new ArrayList<>(List.of(home.resolve("bin/python").toString(),
                Path.of("src/test/python/lake_engines.py").toAbsolutePath().toString(),
                engine.name().toLowerCase(Locale.ROOT), action,
                JSON.writeValueAsString(settings), namespace));
        command.addAll(tables);
        Path output = cluster.directory().resolve("engine.out");
        Path errors = cluster.directory().resolve("engine.err");
        ProcessBuilder script = new ProcessBuilder(command).directory(cluster.directory().toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        script.environment()
                .putAll(Map.of("JAVA_HOME", home.resolve("lib/jvm").toString(), "TZ", "UTC", "SPARK_LOCAL_IP",
                        Programs.HOST,
                        "AWS_EC2_METADATA_DISABLED", "true", "NO_PROXY", Programs.HOST, "TMPDIR",
                        cluster.directory().toString(),
                        "SPARK_LOCAL_DIRS", cluster.directory().toString()));
        Process process = script.start();
        try {
            if (!process.waitFor(Mirror.TIMEOUT) || process.exitValue() != 0) {
                throw new AssertionError(
                        engine + " has failed at " + action + " of " + tables + ":\n" + Files.readString(errors));
            }
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    /** Starts a server that has only the connector for Iceberg, and returns its address. It ends with the cluster. */
    private String startTrino() throws IOException, InterruptedException {
        Path home = Programs.require("lake/trino", "install-lake --engines");
        Path server = home.resolve("opt/trino-server");
        Path directory = cluster.directory().resolve("trino");
        int port = cluster.freePorts().http();
        String url = "http://" + Programs.HOST + ":" + port;
        Files.createSymbolicLink(Files.createDirectories(directory.resolve("plugin")).resolve("iceberg"),
                server.resolve("plugin/iceberg"));
        Files.writeString(Files.createDirectory(directory.resolve("catalog")).resolve("lake.properties"), """
                connector.name=iceberg
                iceberg.catalog.type=rest
                iceberg.rest-catalog.uri=%s
                hive.s3.endpoint=%s
                hive.s3.region=us-east-1
                hive.s3.path-style-access=true
                hive.s3.aws-access-key=%s
                hive.s3.aws-secret-key=%s
                """.formatted(lake.catalogUrl(), lake.s3Url(), SeaweedFs.KEY, SeaweedFs.SECRET));
        Path config = Files.writeString(directory.resolve("config.properties"), """
                node.environment=test
                node.internal-address=%1$s
                node.bind-ip=%1$s
                http-server.http.port=%2$d
                http-server.log.enabled=false
                discovery.uri=%3$s
                plugin.dir=%4$s/plugin
                catalog.config-dir=%4$s/catalog
                """.formatted(Programs.HOST, port, url, directory));
        ChildProcess trino = cluster.program("trino",
                List.of(home.resolve("bin/java").toString(), "-Xmx2g", "-XX:TieredStopAtLevel=1", "-XX:+UseG1GC",
                        "-Djdk.attach.allowAttachSelf=true", "-Dconfig=" + config, "-cp", server + "/lib/*",
                        "io.trino.server.TrinoServer"));
        trino.addEnvironment(Map.of("AWS_EC2_METADATA_DISABLED", "true"));
        trino.start();
        Await.until("Trino has started", Mirror.TIMEOUT, () -> {
            try (InputStream answer = URI.create(url + "/v1/info").toURL().openStream()) {
                return !JSON.readTree(new String(answer.readAllBytes(), StandardCharsets.UTF_8))
                        .get("starting")
                        .asBoolean();
            }
        }, () -> trino.tail(20));
        return url;
    }
}
