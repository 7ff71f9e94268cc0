package io.millrace.sql.aggregate.basic;

/** Which of a group's values is kept. */
enum ValueChoice {
    LEAST, GREATEST, FIRST, LAST;

    boolean compares() {
        return this == LEAST || this == GREATEST;
    }

    /** Whether a later value replaces the one that is held; {@code order} compares the later one with it. */
    boolean replaces(int order) {
        return this == LEAST ? order < 0 : this == GREATEST ? order > 0 : this == LAST;
    }
}
