package io.millrace.ingest.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Positions that are not in the log any more: cut short, retained no longer, or of a topic that was created again. */
final class FetchPositionTest extends FetcherFixture {
    /** Some brokers have no Fetch 12 or ignore its epoch, and some lack OffsetsForLeaderEpoch. */
    @ParameterizedTest
    @CsvSource({"true, true", "false, true", "true, false"})
    void aLogThatWasCutShortIsNamedWithBothOffsets(boolean comparesEpochs, boolean knowsEpochEnds) {
        brokers.comparesEpochs = comparesEpochs;
        brokers.knowsEpochEnds = knowsEpochEnds;
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0", "1", "2", "3");
        follow(A);
        settle();
        brokers.truncate(A, 2);
        brokers.lead(A, 2, 2);
        brokers.produce(A, "2'", "3'", "4'", "5'");
        LogTruncationException e = failure(LogTruncationException.class);
        assertThat(e.offsetOutOfRangePartitions()).isEqualTo(Map.of(A, 4L));
        assertThat(e.divergentOffsets()).isEqualTo(Map.of(A, position(2, 1)));
        assertThat(read).hasSize(4);
        fetcher.seek(A, position(2, 1));
        settle();
        assertThat(read.subList(4, read.size())).containsExactly("a-0@2=2'", "a-0@3=3'", "a-0@4=4'", "a-0@5=5'");
    }

    @Test
    void theEpochOfAPositionIsCheckedAsWell() {
        brokers.lead(A, 1, 3);
        brokers.produce(A, "0", "1");
        follow(A);
        fetcher.seek(A, position(2, 2)); // of a leader that is not in this log
        assertThat(failure(LogTruncationException.class).divergentOffsets()).isEqualTo(Map.of(A, position(0, 2)));
    }

    @Test
    void anOffsetThatIsNotInTheLogIsNamedOnce() {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 1, 1);
        brokers.produce(A, "0", "1", "2");
        brokers.produce(B, "x");
        brokers.deleteBefore(A, 2);
        follow(A, B);
        assertThat(failure(OffsetOutOfRangeException.class).offsetOutOfRangePartitions()).isEqualTo(Map.of(A, 0L));
        fetcher.seek(A, new OffsetAndMetadata(2));
        settle();
        assertThat(read).containsExactlyInAnyOrder("a-0@2=2", "b-0@0=x");
        fetcher.seek(A, new OffsetAndMetadata(4));
        assertThat(failure(OffsetOutOfRangeException.class).offsetOutOfRangePartitions()).isEqualTo(Map.of(A, 4L));
    }

    @Test
    void messagesOfATopicThatWasCreatedAgainAreNotReadUnderTheOldPosition() {
        brokers.lead(A, 1, 5);
        brokers.produce(A, "0", "1");
        follow(A);
        settle();
        brokers.isMetadataOld = true;
        brokers.createAgain(A, 1);
        brokers.produce(A, "n0", "n1", "n2", "n3");
        settle(); // the old topic is asked for, and unknown
        fetcher.seek(A, new OffsetAndMetadata(1)); // somebody goes back, and does not know yet
        settle();
        assertThat(read).containsExactly("a-0@0=0", "a-0@1=1");
        brokers.isMetadataOld = false;
        assertThat(failure(OffsetOutOfRangeException.class).offsetOutOfRangePartitions()).isEqualTo(Map.of(A, 1L));
        assertThat(failure(OffsetOutOfRangeException.class)).as("nobody has sought since").isNotNull();
        assertThat(read).hasSize(2);
        fetcher.seek(A, new OffsetAndMetadata(0));
        settle();
        assertThat(read.subList(2, read.size())).containsExactly("a-0@0=n0", "a-0@1=n1", "a-0@2=n2", "a-0@3=n3");
    }

    /** Metadata come for other reasons as well, and must not make a position in the old topic one in the new. */
    @Test
    void goingBackInATopicThatIsGoneIsNoWayIntoTheNewOne() {
        brokers.lead(A, 1, 5);
        brokers.produce(A, "0", "1");
        follow(A);
        settle();
        fetcher.pause(List.of(A));
        brokers.createAgain(A, 1);
        brokers.produce(A, "n0", "n1", "n2", "n3");
        brokers.lead(B, 1, 1);
        follow(B);
        settle();
        fetcher.seek(A, position(1, 5));
        fetcher.resume(List.of(A));
        assertThat(failure(OffsetOutOfRangeException.class).offsetOutOfRangePartitions()).isEqualTo(Map.of(A, 1L));
        assertThat(read).hasSize(2);
    }

    @Test
    void aLeaderThatIsOlderThanThePositionIsNotAskedWhileMetadataMayBeLate() {
        brokers.lead(A, 1, 5);
        brokers.produce(A, "0");
        follow(A);
        rounds(1);
        fetcher.seek(A, position(3, 7)); // read of a leader that our metadata do not know yet
        brokers.isMetadataOld = true;
        brokers.questions.clear();
        settle();
        assertThat(brokers.questions).doesNotContain("1: a-0@3");
        brokers.produce(A, "1", "2");
        brokers.lead(A, 2, 7);
        brokers.produce(A, "3");
        brokers.isMetadataOld = false;
        brokers.truncate(A, 1);
        brokers.produce(A, "1'", "2'", "3'");
        settle();
        assertThat(read).containsExactly("a-0@3=3'");
        assertThat(brokers.questions).doesNotContain("1: a-0@3");
    }

    @Test
    void aLeaderThatStaysOlderThanThePositionIsAskedInTheEnd() {
        brokers.lead(A, 1, 5);
        brokers.produce(A, "0", "1");
        follow(A);
        fetcher.seek(A, position(2, 7));
        settle();
        brokers.time.advance(30_000);
        assertThat(failure(OffsetOutOfRangeException.class).offsetOutOfRangePartitions()).isEqualTo(Map.of(A, 2L));
    }
}
