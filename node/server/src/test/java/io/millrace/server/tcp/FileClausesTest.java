package io.millrace.server.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FileClausesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT 'é' INTO OUTFILE 'ü.csv' TRUNCATE FORMAT CSV       | SELECT 'é' FORMAT CSV
            SELECT 'INTO OUTFILE'                                    | SELECT 'INTO OUTFILE'
            INSERT INTO t (`é`) FROM INFILE 'ü' FORMAT CSV;           | INSERT INTO t (`é`) FORMAT CSV
            INSERT INTO t FROM INFILE 'a.csv.gz' COMPRESSION 'gzip'; | INSERT INTO t FORMAT Native
            INSERT INTO t FORMAT CSV FROM INFILE 'a'                 | INSERT INTO t FORMAT CSV FROM INFILE 'a'
            """)
    void onlyTheCommandLineClientHasItsClausesRemoved(String sent, String run) {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1)) {
            byte[] bytes = sent.getBytes(charset);
            assertThat(new String(FileClauses.removedFor("ClickHouse client", bytes), charset))
                    .isEqualToNormalizingWhitespace(run);
            assertThat(FileClauses.removedFor("ClickHouse python-driver", bytes)).isEqualTo(sent.getBytes(charset));
        }
    }
}
