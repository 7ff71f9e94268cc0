package io.millrace.ingest.group;

/** Who a member is in which round of its group. */
record Generation(int number, String memberId) {
    static final Generation NONE = outside("");

    /** Of a member that has yet to join. */
    static Generation outside(String memberId) {
        return new Generation(-1, memberId);
    }

    boolean isJoined() {
        return number >= 0;
    }
}
