package io.millrace.ingest.group;

/** A member's id and the generation of its group. */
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
