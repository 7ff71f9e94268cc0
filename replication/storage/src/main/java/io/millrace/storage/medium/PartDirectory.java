package io.millrace.storage.medium;

/** Where a part's file can have a name. */
public enum PartDirectory {
    /** The file of a local part: its only name, or the second name of a file in the database. */
    PARTS("parts"),
    /** Being written or received. */
    TMP("tmp"),
    /** Damaged, or suspect: kept until a good copy is here, since it may be the last one. */
    QUARANTINE("quarantine"),
    /** Not part files, but what is kept here of cold parts. */
    TAILS("tails");

    private final String directoryName;

    PartDirectory(String directoryName) {
        this.directoryName = directoryName;
    }

    /** As in the package's layout. */
    public String directoryName() {
        return directoryName;
    }
}
