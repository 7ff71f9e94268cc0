package io.millrace.backup.plan;

import io.millrace.values.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * One thing that a RESTORE would do, or that speaks against it. A row of the answer to {@code dry_run = 1}.
 *
 * @param kind what it is about, in a word or two: {@code table}, {@code shard}, {@code offsets}
 * @param object the name of that
 * @param text whole sentences without the last full stop, which make sense alone: an error or a notice has only this
 * @param code of the error, for a refusal alone
 */
public record PlanLine(String kind, String object, String text, Severity severity, @Nullable ErrorCode code) {
    public enum Severity {
        /** Only {@code dry_run} shows it. */
        INFO,
        /** RESTORE goes on, and notifies the user. */
        NOTICE,
        /** RESTORE fails before it changes anything. */
        REFUSAL
    }

    public PlanLine {
        if ((severity == Severity.REFUSAL) != (code != null)) {
            throw new IllegalArgumentException("severity=" + severity + " code=" + code);
        }
    }

    public static PlanLine info(String kind, Object object, String text) {
        return new PlanLine(kind, object.toString(), text, Severity.INFO, null);
    }

    public static PlanLine notice(String kind, Object object, String text) {
        return new PlanLine(kind, object.toString(), text, Severity.NOTICE, null);
    }

    public static PlanLine refusal(String kind, Object object, ErrorCode code, String text) {
        return new PlanLine(kind, object.toString(), text, Severity.REFUSAL, code);
    }
}
