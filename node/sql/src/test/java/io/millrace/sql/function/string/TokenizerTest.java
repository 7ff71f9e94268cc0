package io.millrace.sql.function.string;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TokenizerTest {
    @Test
    void wordsAreTheRunsOfTheirBytes() {
        Random random = new Random(90);
        for (int round = 0; round < 20_000; round++) {
            byte[] text = new byte[random.nextInt(200)];
            int otherEvery = 1 + random.nextInt(round % 2 == 0 ? 3 : 100);
            for (int i = 0; i < text.length; i++) {
                text[i] = (byte) (random.nextInt(otherEvery) == 0 ? random.nextInt(256) : 'a');
            }
            int from = random.nextInt(Math.min(9, text.length + 1));
            int end = random.nextBoolean() ? text.length : random.nextInt(from, text.length + 1);
            List<Integer> expected = new ArrayList<>();
            for (int at = from; at <= end; at++) {
                if ((at < end && Tokenizer.Words.isInToken(text[at])) != (expected.size() % 2 == 1)) {
                    expected.add(at);
                }
            }
            List<Integer> edges = new ArrayList<>();
            Tokenizer.WORDS.split(text, from, end, (start, stop) -> edges.addAll(List.of(start, stop)));
            assertThat(edges).isEqualTo(expected);
        }
    }
}
