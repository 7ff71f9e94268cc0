package io.millrace.client.folder;

import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeCommand;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code millrace plan}. */
@Command(name = "millrace plan", header = "Shows what apply would do. It changes nothing.", customSynopsis = "millrace plan [OPTIONS] FOLDER", description = """
        Compares the CREATE statements in FOLDER with the cluster, and prints each step as its statement, with the reason,
        the rows that it goes through, and what it would lose. It names what was changed by hand.

          ./millrace plan shop/                        the steps
          ./millrace plan shop/ --check                for CI: the exit status is 3 if there are any
          ./millrace plan shop/ --markdown > plan.md   for a pull request
          ./millrace plan shop/ --var brokers=kafka:9092

        Mistakes in the files are listed with file, line and column, and the exit status is then 1.
        """)
public final class PlanCommand extends FolderOptions {
    private static final int HAS_STEPS = 3;

    @Option(names = "--check", description = "exit with 3 unless the cluster is as the files say")
    boolean checks;

    @Option(names = "--markdown", description = "print Markdown")
    boolean isMarkdown;

    public static CommandSpec spec() {
        return NodeCommand.spec(new PlanCommand());
    }

    /** Returns the exit status. */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        PlanCommand options = new PlanCommand();
        return NodeCommand.run(options, args, out, err, (_, words, node) -> {
            FolderSession session = options.sessionOf(words, node);
            PlanAnswer plan = session.plan();
            PlanText text = new PlanText(plan, session.folder());
            if (options.isMarkdown || !plan.has("mistake")) {
                out.writeBytes((options.isMarkdown ? text.markdown() : text.sql()).getBytes(StandardCharsets.UTF_8));
            }
            if (plan.has("mistake")) {
                throw new ClientFailure(text.mistakes());
            }
            return options.checks && !plan.isEmpty() ? HAS_STEPS : 0;
        });
    }
}
