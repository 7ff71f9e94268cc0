package io.millrace.lake.iceberg;

import io.millrace.lake.api.LakeProgress;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.TableMetadata;

/**
 * What a table's property says about one writer.
 *
 * @param commitCount unlike the progress, it never returns to an earlier value
 * @param attempt     the one that made the last commit
 */
record WriterState(long commitCount, String attempt, Optional<LakeProgress> progress) {
    private static final WriterState NEW = new WriterState(0, "", Optional.empty());
    private static final Pattern TEXT = Pattern.compile(
            "commits=([0-9]{1,18}) attempt=(\\S+) index=(-?[0-9]{1,19}) mark=(.*)",
            Pattern.DOTALL);

    static String propertyOf(String writerId) {
        return "millrace.progress." + writerId;
    }

    /** Returns the id of the table with a key that has made the latest commit of that kind. */
    static Optional<String> lastWriterOf(TableMetadata table) {
        return table.properties()
                .keySet()
                .stream()
                .filter(name -> name.startsWith(propertyOf("")))
                .map(name -> name.substring(propertyOf("").length()))
                .flatMap(id -> of(table, id).progress()
                        .flatMap(UpsertProgress::parse)
                        .map(progress -> Map.entry(id, progress.sequence()))
                        .stream())
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    /** If somebody has removed the property, or a catalog does not keep it, the writer's newest snapshot tells. */
    static WriterState of(TableMetadata table, String writerId) {
        String text = table.properties().get(propertyOf(writerId));
        if (text != null) {
            return parse(text, writerId);
        }
        return table.snapshots()
                .stream()
                .flatMap(snapshot -> Stream.ofNullable(snapshot.summary()))
                .flatMap(summary -> Stream.ofNullable(summary.get(propertyOf(writerId))))
                .map(each -> parse(each, writerId))
                .max(Comparator.comparingLong(WriterState::commitCount))
                .orElse(NEW);
    }

    private static WriterState parse(String text, String writerId) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The property " + propertyOf(writerId)
                    + " of the Iceberg table is '" + text
                    + "', which is no progress. Put back the value from the summary of"
                    + " this writer's last snapshot");
        }
        return new WriterState(Long.parseLong(parts.group(1)), parts.group(2),
                Optional.of(new LakeProgress(Long.parseLong(parts.group(3)), parts.group(4))));
    }

    /** The property's value after a commit on top of this state. */
    String textAfter(Attempt next, LakeProgress reached) {
        return "commits=" + (commitCount + 1) + " attempt=" + next.id() + " index=" + reached.index() + " mark="
                + reached.mark();
    }
}
