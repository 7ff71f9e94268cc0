package io.millrace.storage.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class SweepMessagesTest {
    @Test
    void aQuestionKeepsItsBytes() throws IOException {
        NeedsQuestion question = new NeedsQuestion(true,
                Map.of(new UUID(1, 2), List.of(new PartId(3, 4), new PartId(-5, 6))));
        GoldenFile.check("sweep-question-2.bin", NeedsQuestion.CODEC.encode(question));
        assertThat(NeedsQuestion.CODEC.decode(GoldenFile.read("sweep-question-2.bin"))).isEqualTo(question);
    }

    @Test
    void anAnswerKeepsItsBytes() throws IOException {
        NeedsAnswer answer = new NeedsAnswer("n1", Set.of(new PartId(3, 4)), Map.of(new UUID(1, 2), "/tables/t/01"),
                Map.of(new UUID(7, 8), "it is detached"));
        GoldenFile.check("sweep-answer-2.bin", NeedsAnswer.CODEC.encode(answer));
        assertThat(NeedsAnswer.CODEC.decode(GoldenFile.read("sweep-answer-2.bin"))).isEqualTo(answer);
    }
}
