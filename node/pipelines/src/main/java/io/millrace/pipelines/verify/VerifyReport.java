package io.millrace.pipelines.verify;

import java.util.List;

/**
 * The result of a verification.
 *
 * @param request the latest request that it has served
 * @param occasion see {@link Verification#isDue}
 * @param reason what differs besides rows, or why it is undecided. It may quote a value, or the source's error
 * @param isWarning whether somebody must act before the table can be compared
 * @param notes what will not arrive from the source, and what was not compared
 */
public record VerifyReport(MirrorVerdict verdict, long request, String occasion, long startMs, long endMs,
        long comparedRows, RowFindings findings,
        String reason, boolean isWarning, List<String> notes) {

    public VerifyReport {
        notes = List.copyOf(notes);
    }

    /** Returns the findings and the reason in sentences. It is empty for an equal table. */
    public String text() {
        return (findings.text() + " " + reason).strip();
    }
}
