package io.millrace.backup.operation;

/**
 * How the work on a backup reports its progress, and learns that it must stop. Any thread may call it; no call blocks. Clients and
 * {@code system.backups} see the texts, so they must have no secret.
 */
public interface BackupWatch {

    /** What the work does now, in a few words: {@code copying parts}. */
    void phase(String text);

    /** Adds to the files that will be copied or skipped. */
    void expect(long files, long bytes);

    /** Adds to what was written or read. For a piece of a long file, {@code files} is 0. */
    void copied(long files, long bytes);

    /** Adds to what needs no copy, because the base or an earlier attempt has it. */
    void skipped(long files, long bytes);

    /** Sends the user a notice in addition to the result. A repeated text is sent once. */
    void notice(String text);

    /** The work can no longer be taken back. The operation counts as done, also if it fails or is cancelled from now on. */
    void tookEffect();

    /** @throws io.millrace.values.error.UserException QUERY_WAS_CANCELLED (394), TIMEOUT_EXCEEDED (159) */
    void checkCancelled();
}
