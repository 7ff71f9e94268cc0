package io.millrace.pipelines.state;

/**
 * What a person is told of a pipeline. The sentences quote no message and no error.
 *
 * @param problem   one sentence; empty if all is well
 * @param advice    what to do
 * @param error     the words of the consumer or the view, which not every user may read
 * @param statement does the action
 */
record PipelineVerdict(State state, Severity severity, String problem, String advice, String error, Action action,
        String statement) {
    static final PipelineVerdict WELL = of(State.RUNNING, Severity.OK, "", "");

    enum State {
        RUNNING, STARTING, PAUSED, NO_VIEW, DETACHED, BEHIND, BLOCKED, STALLED, FAILING, UNREACHABLE, UNUSABLE, UNKNOWN,
        CHANGING
    }

    enum Severity {
        OK, NOTICE, WARNING, ERROR
    }

    enum Action {
        NONE, RESUME, REPLAY, SEEK, GRANT, ATTACH, CREATE_VIEW
    }

    static PipelineVerdict of(State state, Severity severity, String problem, String advice) {
        return new PipelineVerdict(state, severity, problem, advice, "", Action.NONE, "");
    }

    PipelineVerdict because(String text) {
        return new PipelineVerdict(state, severity, problem, advice, text, action, statement);
    }

    PipelineVerdict offering(Action what, String sql) {
        return new PipelineVerdict(state, severity, problem, advice, error, what, sql);
    }
}
