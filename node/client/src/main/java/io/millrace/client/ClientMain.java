package io.millrace.client;

import io.millrace.client.admin.AdminCli;
import io.millrace.client.folder.ApplyCommand;
import io.millrace.client.folder.PlanCommand;
import io.millrace.client.folder.PullCommand;
import io.millrace.client.load.LoadCommand;
import io.millrace.client.pipe.PipeCommand;
import io.millrace.client.sql.SqlClient;
import java.util.Arrays;

/** Entry of {@code millrace sql} and the other clients. The start script passes the command's name first. */
public final class ClientMain {
    private ClientMain() {}

    public static void main(String[] args) {
        String[] rest = Arrays.copyOfRange(args, 1, args.length);
        System.exit(switch (args[0]) {
            case "sql" -> SqlClient.run(rest, System.in, System.out, System.err);
            case "load" -> LoadCommand.run(rest, System.in, System.out, System.err);
            case "pipe" -> PipeCommand.run(rest, System.out, System.err);
            case "pull" -> PullCommand.run(rest, System.out, System.err);
            case "plan" -> PlanCommand.run(rest, System.out, System.err);
            case "apply" -> ApplyCommand.run(rest, System.in, System.out, System.err);
            case "admin" -> AdminCli.run(rest, System.out, System.err);
            default -> throw new IllegalArgumentException("no client is called " + args[0]);
        });
    }
}
