package io.millrace.sql.function.string;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class Re2SyntaxTest {
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void withoutANamedClassItOnlyAddsEscapes() {
        Random random = new Random(SEED);
        String alphabet = "[]^{}\\&,1aQEpx.*";
        for (int round = 0; round < 20_000; round++) {
            String regexp = random.ints(random.nextInt(10), 0, alphabet.length())
                    .mapToObj(i -> alphabet.substring(i, i + 1))
                    .collect(Collectors.joining());
            String java = Re2Syntax.toJava(regexp);
            assertThat(java.replace("\\", "")).as("seed %d: %s", SEED, regexp).isEqualTo(regexp.replace("\\", ""));
            assertThat(Re2Syntax.toJava(java)).as("seed %d: %s", SEED, regexp).isEqualTo(java);
        }
    }
}
