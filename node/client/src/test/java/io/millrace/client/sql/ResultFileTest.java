package io.millrace.client.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.parser.OutfileClause;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.UserException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResultFileTest {
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    @TempDir
    private Path folder;

    private ResultFile file(String name, String rest) {
        return new ResultFile(OutfileClause
                .find("SELECT 1 INTO OUTFILE " + SqlText.string(folder.resolve(name).toString()) + " " + rest)
                .orElseThrow(), screen);
    }

    private Path write(String name, String rest, String text) throws IOException {
        try (ResultFile file = file(name, rest)) {
            file.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return folder.resolve(name);
    }

    @Test
    void appendsTruncatesAndCopiesToTheScreen() throws IOException {
        assertThat(write("a", "", "1")).hasContent("1");
        assertThat(write("a", "append and stdout", "2")).hasContent("12");
        assertThat(write("a", "TRUNCATE", "3")).hasContent("3");
        assertThat(screen.toString(StandardCharsets.UTF_8)).isEqualTo("2");
    }

    @Test
    void theNameGivesFormatAndCompression() throws IOException {
        assertThat(file("a.CSV.gz", "").format()).hasValue("CSV");
        assertThat(file("csv", "").format()).isEmpty();
        for (Path packed : List.of(write("a.gz", "", "1"), write("b", "COMPRESSION 'gzip' LEVEL 9", "1"))) {
            try (InputStream in = new GZIPInputStream(Files.newInputStream(packed))) {
                assertThat(in).hasContent("1");
            }
        }
        assertThat(write("c.gz", "COMPRESSION 'none'", "1")).hasContent("1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"old|''|504", "a|APPEND TRUNCATE|36", "a|AND STDOUT APPEND|62",
        "a.gz|APPEND|36", "a|COMPRESSION 'foo'|48",
        "a|COMPRESSION 'gzip' LEVEL 40|36", "no/a|''|107", "a.xz|''|48", "a|WHERE 0|62", ".|TRUNCATE|76"})
    void refusesWhatItCannotObey(String name, String rest, int code) throws IOException {
        Files.createFile(folder.resolve("old"));
        assertThatThrownBy(() -> file(name, rest)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code().number()).isEqualTo(code));
    }
}
