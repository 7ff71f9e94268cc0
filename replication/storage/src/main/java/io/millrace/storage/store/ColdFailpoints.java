package io.millrace.storage.store;

/** The failpoints of cold parts in the store; the numbers are the steps in the package's documentation. */
public final class ColdFailpoints {
    /** Nothing is claimed or sent yet. */
    public static final String UPLOAD_BEFORE = "upload.1.before";
    /** The id is claimed, and the upload has begun. */
    public static final String UPLOAD_BEGUN = "upload.1.after";
    /** The pairs are handed over; the object does not exist yet. */
    public static final String UPLOAD_SENT = "upload.2.after";
    /** The object exists. */
    public static final String UPLOAD_AFTER = "upload.3.after";
    /** A tail is about to be read from its object. */
    public static final String TAIL_BEFORE = "tail.1.before";
    /** The tail is read and checked against the fact. */
    public static final String TAIL_CHECKED = "tail.1.after";
    /** The tail is durable here; no record says so yet. */
    public static final String TAIL_KEPT = "tail.2.after";

    private ColdFailpoints() {}
}
