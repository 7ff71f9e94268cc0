package io.millrace.folders.plan;

import io.millrace.folders.definition.ObjectName;

/** Something that a plan says beside its steps. */
public record Remark(Kind kind, ObjectName object, String text) {

    public enum Kind {
        NOTE,
        /** The cluster has something that no file has made. It does not keep the steps from running. */
        DRIFT,
        /** No step runs until the user has decided about this. */
        STOP,
        /** The plan is incomplete until a job has ended. */
        JOB,
        /** The plan is incomplete until a mirrored database has a table. */
        MIRROR
    }
}
