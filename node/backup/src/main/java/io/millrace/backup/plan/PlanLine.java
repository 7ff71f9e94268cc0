package io.millrace.backup.plan;

import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import org.jspecify.annotations.Nullable;

/**
 * One thing that a RESTORE would do, or that speaks against it. A row of the answer to {@code dry_run = 1}.
 *
 * @param kind what it is about, in a word or two: {@code table}, {@code shard}, {@code offsets}
 * @param object the name of that
 * @param text whole sentences without the last full stop, which make sense alone: an error or a notice has only this
 * @param code of the error, for a refusal alone
 * @param repeatsRows whether it is a notice that a table, a topic or a lake may get rows twice
 */
public record PlanLine(String kind, String object, String text, Severity severity, @Nullable ErrorCode code,
        boolean repeatsRows) {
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
        return new PlanLine(kind, object.toString(), text, Severity.INFO, null, false);
    }

    public static PlanLine notice(String kind, Object object, String text) {
        return new PlanLine(kind, object.toString(), text, Severity.NOTICE, null, false);
    }

    public static PlanLine refusal(String kind, Object object, ErrorCode code, String text) {
        return new PlanLine(kind, object.toString(), text, Severity.REFUSAL, code, false);
    }

    /** Returns a notice that a table, a topic or a lake may get rows twice. */
    public static PlanLine repeats(String kind, Object object, String text) {
        return new PlanLine(kind, object.toString(), text, Severity.NOTICE, null, true);
    }

    /** Returns what this line is under {@code exactly_once = 'strict'}, which refuses whatever repeats rows. */
    public PlanLine underStrict() {
        if (!repeatsRows) {
            return this;
        }
        UserException error = ExactlyOnce.refusal(text);
        return refusal(kind, object, error.code(), String.valueOf(error.getMessage()));
    }
}
