package io.millrace.client.sql;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Shows one result: on standard output, or in a pager that starts at the first byte. */
final class ResultScreen extends ResultSink {
    /** The shell's status for a command that it cannot execute or find. */
    private static final Set<Integer> NOT_STARTED = Set.of(126, 127);

    private final OutputStream out;
    private final String pagerCommand;
    private final Runnable beforeWrite;
    private @Nullable Process pager;
    private boolean hasPagerQuit;

    /** @param pagerCommand for the shell; empty for no pager */
    ResultScreen(OutputStream out, String pagerCommand, Runnable beforeWrite) {
        this.out = out;
        this.pagerCommand = pagerCommand;
        this.beforeWrite = beforeWrite;
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        beforeWrite.run();
        if (pagerCommand.isEmpty()) {
            out.write(bytes, from, count);
            if (out instanceof PrintStream printed && printed.checkError()) {
                throw new IOException("standard output is closed");
            }
            return;
        }
        if (pager == null) {
            // Ctrl-C reaches the shell too. It must not end before the pager gives the terminal back.
            pager = new ProcessBuilder("sh", "-c", "trap : INT; " + pagerCommand).inheritIO()
                    .redirectInput(ProcessBuilder.Redirect.PIPE)
                    .start();
        }
        try {
            pager.getOutputStream().write(bytes, from, count);
            pager.getOutputStream().flush();
        } catch (IOException e) {
            hasPagerQuit = true;
            throw e;
        }
    }

    /** Whether the user left the pager before the end of the result. */
    boolean hasPagerQuit() {
        return hasPagerQuit;
    }

    /** Waits for the pager, for as long as the user reads. Leaves standard output open. */
    @Override
    public void close() throws IOException {
        out.flush();
        if (pager == null) {
            return;
        }
        try {
            pager.getOutputStream().close();
        } catch (IOException e) {
            hasPagerQuit = true;
        }
        if (NOT_STARTED.contains(pager.onExit().join().exitValue())) {
            throw new IOException("the pager '" + pagerCommand + "' cannot be started");
        }
    }
}
