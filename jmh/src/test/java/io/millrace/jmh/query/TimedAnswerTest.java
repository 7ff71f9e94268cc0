package io.millrace.jmh.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TimedAnswerTest {
    private static boolean agree(String ours, String theirs) {
        return new TimedAnswer(ours, 1).agreesWith(new TimedAnswer(theirs, 2));
    }

    @Test
    void onlyFractionsMayDiffer() {
        assertThat(agree("a\t1000\t900\n", "a\t1000\t901.5")).isTrue();
        assertThat(agree("a\t1000\t900\n", "a\t1000\t950.5")).isFalse();
        assertThat(agree("a\t1000\n", "a\t1001\n")).isFalse();
        assertThat(agree("a\t1000\n", "b\t1000\n")).isFalse();
        assertThat(agree("a\n", "a\na\n")).isFalse();
    }
}
