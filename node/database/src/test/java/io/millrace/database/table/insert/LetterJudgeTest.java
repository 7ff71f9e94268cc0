package io.millrace.database.table.insert;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.LetterOrigin;
import io.millrace.ingest.block.LetterRows.Letter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LetterJudgeTest {
    private static final Instant STORED = Instant.parse("2026-03-04T05:06:07Z");
    private static final long OFFSET = 50;

    /** @param moves since the letter: {@code 10} goes back to that offset, {@code 10-20} skips, and {@code 10!} is a truncation */
    private static LedgerState ledger(String topicId, String moves, long next, long consumed) {
        List<Gap> gaps = new ArrayList<>();
        for (String move : moves.isEmpty() ? new String[0] : moves.split(" ", -1)) {
            String[] ends = move.replace("!", "").split("-", -1);
            gaps.add(new Gap(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]),
                    move.endsWith("!") ? "LOG_TRUNCATED: lost" : "SEEK", STORED.toEpochMilli() + gaps.size()));
        }
        return new LedgerState(topicId, next, -1, "owner", 1, new Counters(consumed, consumed - 1, 0, 0, 1, 0), gaps,
                "token", topicId.equals("next") ? List.of("id") : List.of());
    }

    private static String verdict(LetterOrigin origin, String group, LedgerState ledger, long letterCount) {
        Map<LedgerKey, LedgerState> ledgers = new HashMap<>(
                Map.of(new LedgerKey("g", "t", 0), ledger("id", "", 60, 60)));
        ledgers.put(new LedgerKey(group, "t", 0), ledger);
        return verdict(origin, group, ledgers, letterCount);
    }

    private static String verdict(LetterOrigin origin, String group, Map<LedgerKey, LedgerState> ledgers,
            long letterCount) {
        Letter letter = new Letter("", List.of(), KeptMessage.of("t", 0, OFFSET, 0, new byte[0], null), STORED, origin);
        return new LetterJudge(group, ledgers, _ -> letterCount, List.of())
                .judge(letter, Optional.empty())
                .getClass()
                .getSimpleName();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            g,     id,   '',          100, 100, Owed
            g,     id,   60,          100, 100, Owed
            g,     id,   50,          51,  100, ReadAgain
            g,     id,   50,          50,  100, Ahead
            g,     id,   10 20-70,    100, 100, Owed
            g,     id,   10 51-70,    100, 100, ReadAgain
            g,     id,   10 60,       100, 100, ReadAgain
            g,     id,   10 20 30-70, 100, 100, Unknown
            g,     id,   40!,         100, 100, Owed
            g,     next, 0,           100, 100, Owed
            g,     next, 0 0,         100, 100, Unknown
            other, id,   '',          100, 100, ReadAgain
            other, id,   '',          40,  40,  Ahead
            other, id,   20-70,       100, 100, Owed
            other, id,   '',          100, 30,  Unknown
            other, copy, '',          100, 100, Unknown
            """)
    void aLetterIsOwedOnlyIfNoLaterReadingHasPassedIt(String group, String topicId, String moves, long next,
            long consumed, String expected) {
        LetterOrigin origin = new LetterOrigin(LetterOrigin.hashOf(""), LetterOrigin.hashOf("id"),
                LetterOrigin.hashOf("g"), LetterOrigin.moveOf(List.of()));
        assertThat(verdict(origin, group, ledger(topicId, moves, next, consumed), 1)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"'',1,Owed", "60,1,Owed", "10,1,Unknown", "'',2,Unknown"})
    void aLetterOfTheLastReleaseIsOwedUnlessSomethingSpeaksAgainstIt(String moves, long letterCount, String expected) {
        assertThat(verdict(LetterOrigin.NONE, "g", ledger("id", moves, 100, 100), letterCount)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"g,'',60,Owed", "g,25,30,Owed", "g,25,60,Unknown", "another,'',60,Unknown"})
    void aLetterThatThePresentGroupHasSkippedDependsOnItsOwnGroup(String former, String moves, long next,
            String expected) {
        LetterOrigin origin = new LetterOrigin(LetterOrigin.hashOf(""), LetterOrigin.hashOf("id"),
                LetterOrigin.hashOf("g"), LetterOrigin.moveOf(List.of()));
        Map<LedgerKey, LedgerState> ledgers = Map.of(new LedgerKey(former, "t", 0), ledger("id", moves, next, 100),
                new LedgerKey("present", "t", 0), ledger("id", "0-72", 100, 100));
        assertThat(verdict(origin, "present", ledgers, 1)).isEqualTo(expected);
    }

    /** Stored ids hold these hashes. */
    @Test
    void theHashesOfAnOriginNeverChange() {
        assertThat(LetterOrigin.hashOf("")).isEqualTo(0xecf8427e);
        assertThat(LetterOrigin.moveOf(List.of(new Gap(1, 2, "SEEK", 3)))).isEqualTo(LetterOrigin.hashOf("2 3"));
    }
}
