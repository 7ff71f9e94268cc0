package io.millrace.lake.iceberg;

import io.millrace.lake.api.LakeProgress;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the last commit of a table with a key has left, as its {@link LakeProgress}.
 *
 * @param epochMs and {@code version} are those of the view's rows that the commit has made the table equal to
 * @param sequence the sequence number of its snapshot
 * @param floor see {@link Runs#runOf}
 */
record UpsertProgress(long epochMs, long version, long sequence, long floor) {
    private static final Pattern MARK = Pattern
            .compile("epoch=([0-9]{1,18}) sequence=([0-9]{1,18}) floor=([0-9]{1,18})");

    static UpsertProgress of(LakeProgress stored) {
        return parse(stored).orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                "The progress in the properties of the Iceberg table has the mark '"
                        + stored.mark()
                        + "', which is none of a view. Put back the value from the summary of this writer's last snapshot"));
    }

    /** Returns nothing for the progress of an outbox. */
    static Optional<UpsertProgress> parse(LakeProgress stored) {
        return Optional.of(MARK.matcher(stored.mark()))
                .filter(Matcher::matches)
                .map(mark -> new UpsertProgress(Long.parseLong(mark.group(1)), stored.index(),
                        Long.parseLong(mark.group(2)), Long.parseLong(mark.group(3))));
    }

    LakeProgress stored() {
        return new LakeProgress(version, "epoch=" + epochMs + " sequence=" + sequence + " floor=" + floor);
    }
}
