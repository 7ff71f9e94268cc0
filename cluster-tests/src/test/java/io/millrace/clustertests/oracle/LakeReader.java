package io.millrace.clustertests.oracle;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Reads Iceberg tables in S3 with pyiceberg, which finds the version by its hint. Without pyiceberg, the test is skipped. For one thread. */
public final class LakeReader {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Path python = Path.of(System.getProperty("millrace.tests.python", "../target/pyiceberg/bin/python"));
    private final Path rows;
    private final Path errors;

    /** @param directory gets what the last reading has printed */
    public LakeReader(Path directory) {
        assumeTrue(Files.isExecutable(python),
                "pyiceberg is missing: run cluster-tests/run install-pyiceberg, or set -Dmillrace.tests.python");
        rows = directory.resolve("lake.tsv");
        errors = directory.resolve("lake.out");
    }

    /** Reads the whole table in this folder of the bucket. The columns must include the body. */
    public TableComparison compare(SeaweedFs s3, String folder, TableComparison.Columns columns,
            ProducerRecordBook registry)
            throws IOException, InterruptedException {
        read(s3, folder, String.join(",", columns.partition(), columns.offset(), columns.sequence(), columns.body()));
        try (InputStream in = Files.newInputStream(rows)) {
            return TableComparison.of(in, true, registry);
        }
    }

    /** Returns a line for each row of the table in this folder, with tabs between the values of the columns. */
    public List<String> lines(SeaweedFs s3, String folder, String columns) throws IOException, InterruptedException {
        read(s3, folder, columns);
        return Files.readAllLines(rows);
    }

    private void read(SeaweedFs s3, String folder, String columns) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(python.toString(), "src/test/python/print_lake.py",
                "s3://" + SeaweedFs.BUCKET + "/" + folder, columns,
                "s3.endpoint=http://127.0.0.1:" + s3.port(), "s3.region=us-east-1", "s3.access-key-id=" + SeaweedFs.KEY,
                "s3.secret-access-key=" + SeaweedFs.SECRET);
        command.environment().putAll(Map.of("AWS_EC2_METADATA_DISABLED", "true", "NO_PROXY", "127.0.0.1"));
        Process reader = command.redirectOutput(rows.toFile()).redirectError(errors.toFile()).start();
        try {
            if (!reader.waitFor(TIMEOUT) || reader.exitValue() != 0) {
                throw new AssertionError("pyiceberg has not read " + folder + ":\n" + Files.readString(errors));
            }
        } finally {
            reader.destroyForcibly();
        }
    }
}
