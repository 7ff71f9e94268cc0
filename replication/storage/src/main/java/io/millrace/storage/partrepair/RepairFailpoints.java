package io.millrace.storage.partrepair;

/** The failpoints of this package, named after its steps. */
public final class RepairFailpoints {
    /** No live replica has a part; all are about to be asked for its sources. */
    public static final String BEFORE_CENSUS = "recover.1.before";
    /** The replicas have answered. */
    public static final String AFTER_CENSUS = "recover.1.after";
    /** What Kafka can give is written again. */
    public static final String AFTER_REPLAY = "recover.2.after";
    /** A loss is about to be declared. */
    public static final String BEFORE_LOSS = "recover.3.before";
    /** The loss is committed. */
    public static final String AFTER_LOSS = "recover.3.after";
    /** All ancestors of the part are here. */
    public static final String BEFORE_REPLACE = "recover.4.before";
    /** The part is replaced. */
    public static final String AFTER_REPLACE = "recover.4.after";

    private RepairFailpoints() {}
}
