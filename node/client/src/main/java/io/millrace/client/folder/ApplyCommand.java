package io.millrace.client.folder;

import io.millrace.api.terminal.Within;
import io.millrace.client.login.PasswordSource;
import io.millrace.client.sql.NodeCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code millrace apply}. */
@Command(name = "millrace apply", header = "Makes the cluster as a folder of CREATE statements says.", customSynopsis = "millrace apply [OPTIONS] FOLDER", description = """
        Shows the plan, asks, and runs its steps while ingestion goes on. After a failure or a kill, run it again.

          ./millrace apply shop/
          ./millrace apply shop/ --yes --var brokers=kafka:9092
          ./millrace apply shop/ --allow-drop          also drop what the folder has made and no longer has

        Comments in the files say what a plan must not guess. Each has only the words on the left:

          -- renamed from amount     on the line of a column, or before the CREATE of a view or table
          -- history: keep           before a view with another query: its old rows stay
          -- history: reprocess      the same, but they are computed again
        """)
public final class ApplyCommand extends FolderOptions {
    @Option(names = {"-y", "--yes"}, description = "do not ask")
    boolean isApproved;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "how long a view waits for a new mirror's tables; 120 if not given")
    @Within(least = 0, most = 86_400)
    int waitSeconds = 120;

    public static CommandSpec spec() {
        return NodeCommand.spec(new ApplyCommand());
    }

    /** Returns the exit status. */
    public static int run(String[] args, InputStream in, PrintStream out, PrintStream err) {
        ApplyCommand options = new ApplyCommand();
        BufferedReader answers = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        return NodeCommand.run(options, args, out, err, (_, words, node) -> {
            new Application(options.sessionOf(words, node), () -> options.isApproved || ask(answers, err), out, err,
                    in.equals(System.in) && PasswordSource.terminal() != null, Duration.ofSeconds(options.waitSeconds))
                    .run();
            return 0;
        });
    }

    private static boolean ask(BufferedReader answers, PrintStream err) throws IOException {
        err.print("Run these steps? [y/N] ");
        err.flush();
        String answer = answers.readLine();
        if (answer == null) {
            err.println("\nThere is nobody to answer. To apply without asking, add --yes.");
        }
        return answer != null && answer.strip().matches("(?i)y|yes");
    }
}
