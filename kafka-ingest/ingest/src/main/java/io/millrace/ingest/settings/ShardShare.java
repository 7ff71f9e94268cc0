package io.millrace.ingest.settings;

import io.millrace.coordination.codec.Stored;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;

/**
 * {@code kafka_partition_shard_num} and {@code kafka_shard_count}: this node reads topic partition p if p mod count = number - 1.
 *
 * @param numberText with its macros expanded. It may be wrong on this node alone, which must open the table all the same
 * @param count      0 without these settings
 */
public record ShardShare(@Stored("number") String numberText, int count) {
    public static final ShardShare ALL = new ShardShare("", 0);

    static ShardShare parse(String numberText, long count) {
        if (numberText.isEmpty() != (count == 0)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "kafka_partition_shard_num and kafka_shard_count must be set together");
        }
        if (count < 0 || count > Integer.MAX_VALUE) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "kafka_shard_count is too large: " + Long.toUnsignedString(count));
        }
        return new ShardShare(numberText, (int) count);
    }

    public boolean isSet() {
        return count > 0;
    }

    /** 0 if the text is no number. */
    public int number() {
        return numberText.matches("\\d{1,9}") ? Integer.parseInt(numberText) : 0;
    }

    /** Why this node reads nothing. */
    public Optional<String> fault() {
        return !isSet() || number() >= 1 && number() <= count ? Optional.empty()
                : Optional.of("kafka_partition_shard_num is '" + numberText
                        + "' on this node, but must be a number from 1 to kafka_shard_count, which is " + count);
    }

    /** The number of the shard that is to read a topic partition. Only if {@link #isSet}. */
    public int numberFor(int topicPartition) {
        return topicPartition % count + 1;
    }

    public boolean covers(int topicPartition) {
        return !isSet() || numberFor(topicPartition) == number();
    }
}
