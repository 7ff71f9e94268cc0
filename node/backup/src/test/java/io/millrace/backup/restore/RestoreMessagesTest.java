package io.millrace.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backup.plan.PresentRows;
import io.millrace.backup.plan.RowAmount;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestoreMessagesTest {
    @Test
    void definitionsAreStagedInPiecesThatAddUp() {
        Catalog all = Catalogs.after(Stream.concat(
                Stream.of("CREATE DATABASE empty", "CREATE FUNCTION f AS x -> x", "CREATE NAMED COLLECTION c AS a = 1"),
                IntStream.range(0, 20).mapToObj(i -> "CREATE TABLE t" + i + " (x UInt8) ENGINE = Log"))
                .toArray(String[]::new));
        List<Catalog> pieces = StagedPieces.of(all, 1000);
        assertThat(pieces).hasSizeBetween(4, 12).allMatch(piece -> CatalogCodec.encode(piece).length <= 1000);
        assertThat(pieces.stream().reduce(Catalog.NOTHING, Catalog::plus)).isEqualTo(all.at(-1));
        assertThat(StagedPieces.of(Catalog.NOTHING, 1000)).containsExactly(Catalog.NOTHING);
    }

    @Test
    void theSurveyKeepsItsFormat() throws IOException {
        UUID table = new UUID(0, 1);
        RowSurvey.Question question = new RowSurvey.Question(List.of(table), true, false);
        PresentRows.OfNode answer = new PresentRows.OfNode("n1", "01", 9,
                Map.of(table, Map.of("all", new RowAmount(1, 2))),
                Map.of(new UUID(0, 2), "not open"));
        GoldenFile.check("restore-question-v2.txt", RowSurvey.SERVICE.questions().encode(question));
        GoldenFile.check("restore-answer-v2.txt", RowSurvey.SERVICE.answers().encode(answer));
        assertThat(RowSurvey.SERVICE.questions().decode(GoldenFile.read("restore-question-v2.txt")))
                .isEqualTo(question);
        assertThat(RowSurvey.SERVICE.answers().decode(GoldenFile.read("restore-answer-v2.txt"))).isEqualTo(answer);
    }
}
