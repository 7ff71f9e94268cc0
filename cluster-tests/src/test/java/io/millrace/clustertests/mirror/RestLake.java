package io.millrace.clustertests.mirror;

import io.millrace.clustertests.fault.S3Proxy;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Iceberg's own REST catalog, with its tables in SeaweedFS. The nodes reach the catalog through a proxy. Owned by the test's thread. */
final class RestLake implements AutoCloseable {
    private final Path libraries = Programs.require("lake/catalog", "install-lake");
    private final Cluster cluster;
    private final int port;
    private final SeaweedFs s3;
    private final S3Proxy proxy;

    /** The catalog is started, and may not answer yet. It ends with the cluster. */
    RestLake(Cluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        port = cluster.freePorts().http();
        s3 = new SeaweedFs(cluster.directory().resolve("s3"));
        proxy = new S3Proxy(port);
        ChildProcess catalog = cluster.program("catalog",
                Programs.java(256, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-cp", libraries + "/*", "org.apache.iceberg.rest.RESTCatalogServer"));
        catalog.addEnvironment(Map.of("CATALOG_REST_PORT", Integer.toString(port),
                "CATALOG_URI", "jdbc:sqlite:" + cluster.directory().resolve("catalog.db"),
                "CATALOG_CLIENTS", "1",
                "CATALOG_WAREHOUSE", "s3://" + SeaweedFs.BUCKET + "/house",
                "CATALOG_IO__IMPL", "org.apache.iceberg.aws.s3.S3FileIO",
                "CATALOG_CLIENT_REGION", "us-east-1",
                "CATALOG_S3_ENDPOINT", s3Url(),
                "CATALOG_S3_PATH__STYLE__ACCESS", "true",
                "CATALOG_S3_ACCESS__KEY__ID", SeaweedFs.KEY,
                "CATALOG_S3_SECRET__ACCESS__KEY", SeaweedFs.SECRET));
        catalog.start();
    }

    String catalogUrl() {
        return urlOf(port);
    }

    String s3Url() {
        return urlOf(s3.port());
    }

    private static String urlOf(int localPort) {
        return "http://" + Programs.HOST + ":" + localPort;
    }

    S3Proxy proxy() {
        return proxy;
    }

    /** Waits for the catalog, and returns the options with which {@code pipe} writes to it. */
    List<String> awaitPipeOptions() throws IOException, InterruptedException {
        Await.until("the catalog answers", Programs.TIMEOUT, () -> {
            try (InputStream answer = URI.create(catalogUrl() + "/v1/config").toURL().openStream()) {
                return answer.read() >= 0;
            }
        });
        Path secret = Files.writeString(cluster.directory().resolve("lake-secret"), SeaweedFs.SECRET);
        return List.of("--lake", s3.url("house"), "--lake-key", SeaweedFs.KEY, "--lake-secret-file", secret.toString(),
                "--catalog", urlOf(proxy.port()));
    }

    @Override
    public void close() throws IOException {
        try (s3) {
            proxy.close();
        }
    }
}
