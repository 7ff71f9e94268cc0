package io.millrace.sql.aggregate.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventPatternTest {
    private final Random random = new Random(20261225);

    /** Events are letters here, so that a regular expression gives the answer. */
    @Test
    void countsAsARegularExpressionDoes() {
        for (int i = 0; i < 2000; i++) {
            String events = draw(12, "a", "b", "c");
            String regexp = draw(4, "a", "b", "c", ".", ".*?") + "a";
            String pattern = regexp.replace("?", "").replace("a", "(?1)").replace("b", "(?2)").replace("c", "(?3)");
            assertThat(EventPattern.parse(pattern, 3).count(pairs(events))).as("%s in %s", pattern, events)
                    .isEqualTo(Pattern.compile(regexp).matcher(events).results().count());
        }
    }

    @Test
    void runsOrRefusesAnyText() {
        for (int i = 0; i < 2000; i++) {
            String pattern = draw(5, "(?1)", "(?2)", "(?0)", "(?t<0)", "(?t>2)", "(?t==1)", ".", ".*", "(?", ")",
                    "(?t>99999999999999999999)");
            try {
                assertThat(EventPattern.parse(pattern, 2).count(pairs("abba"))).as(pattern).isBetween(0L, 4L);
            } catch (UserException e) {
                assertThat(e.code()).as(pattern).isIn(ErrorCode.SYNTAX_ERROR, ErrorCode.BAD_ARGUMENTS);
            }
        }
    }

    private String draw(int most, String... pieces) {
        return random.ints(random.nextInt(most + 1), 0, pieces.length)
                .mapToObj(i -> pieces[i])
                .collect(Collectors.joining());
    }

    private static long[] pairs(String events) {
        return IntStream.range(0, 2 * events.length())
                .mapToLong(i -> i % 2 == 0 ? i / 2 : 1L << (events.charAt(i / 2) - 'a'))
                .toArray();
    }
}
