package io.millrace.storage.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CopyQuestionTest {
    @Test
    void hasTheDocumentedBytes() {
        CopyQuestion question = new CopyQuestion(new UUID(1, 2), "rä", 3, -1);
        byte[] bytes = HexFormat.of()
                .parseHex("000000000000000100000000000000020000000000000003ffffffffffffffff72c3a4");
        assertThat(question.encode()).isEqualTo(bytes);
        assertThat(CopyQuestion.decode(ByteBuffer.wrap(bytes))).isEqualTo(question);
    }
}
