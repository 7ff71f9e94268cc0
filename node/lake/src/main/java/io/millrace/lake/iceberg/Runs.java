package io.millrace.lake.iceberg;

import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which of a table's newest rows a commit writes once more, to be rid of their files. A <i>run</i> is the data files of one commit. It has the
 * rows with versions above the one in the files' names, up to that of the next run. Pure.
 */
final class Runs {
    /** The version before all rows. */
    static final long START = 0;

    private static final Pattern NAME = Pattern.compile(".*/after-([0-9]{1,18})-[0-9]+[.]parquet");
    /** At most one in so many stored rows is a deleted one. */
    private static final int DELETED_SHARE = 5;
    /** A small run is joined with the newer ones when they have so many times its rows. So a row is written again once for each fourfold growth. */
    private static final int GROWTH = 3;
    /** The files of a small run have on average less than this share of the size at which a file ends. */
    private static final int SMALL_SHARE = 4;

    /** @param after the run has the rows with higher versions */
    record Run(long after, int fileCount, long sizeBytes, long rowCount, long deletedCount) {
        Run plus(Run more) {
            return new Run(after, fileCount + more.fileCount, sizeBytes + more.sizeBytes, rowCount + more.rowCount,
                    deletedCount + more.deletedCount);
        }
    }

    private Runs() {}

    /** Returns how the names of a run's files begin. */
    static String prefixOf(long after) {
        return "after-" + after + "-";
    }

    /** @param floor files with lower versions in their names count as one run, as do those of other engines, which may have moved rows between them */
    static long runOf(StoredFiles.Entry entry, long floor) {
        Matcher name = NAME.matcher(entry.file().location());
        long after = name.matches() ? Long.parseLong(name.group(1)) : START;
        return after < floor ? START : after;
    }

    /** Returns the runs, the newest first. */
    static List<Run> of(StoredFiles files, long floor) {
        TreeMap<Long, Run> runs = new TreeMap<>();
        for (StoredFiles.Entry entry : files.data()) {
            long after = runOf(entry, floor);
            runs.merge(after,
                    new Run(after, 1, entry.file().fileSizeInBytes(), entry.file().recordCount(), entry.deletedCount()),
                    Run::plus);
        }
        return List.copyOf(runs.descendingMap().values());
    }

    /**
     * Returns the version above which all rows are to be written. The runs from there on are removed.
     *
     * @param version the lake has the rows up to it
     * @param newCount about how many rows have higher versions
     * @param replacedCount about how many stored rows are deleted for them
     */
    static long rewriteAfter(List<Run> newestFirst, long version, long newCount, long replacedCount, long fileBytes) {
        long after = version;
        long rowCount = newCount;
        long deletedCount = 0;
        boolean areSmall = true;
        for (Run run : newestFirst) {
            areSmall &= run.sizeBytes() < fileBytes / SMALL_SHARE * run.fileCount();
            boolean isOutgrown = areSmall && GROWTH * (run.rowCount() - run.deletedCount()) <= rowCount - deletedCount;
            rowCount += run.rowCount();
            deletedCount += run.deletedCount();
            if (isOutgrown || DELETED_SHARE * deletedCount > rowCount) {
                after = run.after();
            }
        }
        return DELETED_SHARE * (deletedCount + replacedCount) > rowCount ? START : after;
    }
}
