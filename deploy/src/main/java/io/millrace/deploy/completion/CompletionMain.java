package io.millrace.deploy.completion;

import io.millrace.api.terminal.Arguments;
import io.millrace.client.admin.AdminOptions;
import io.millrace.client.doctor.DoctorCommand;
import io.millrace.client.folder.ApplyCommand;
import io.millrace.client.folder.PlanCommand;
import io.millrace.client.folder.PullCommand;
import io.millrace.client.load.LoadCommand;
import io.millrace.client.pipe.PipeCommand;
import io.millrace.client.sql.SqlArguments;
import io.millrace.deploy.broker.BrokerMain;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.demo.DemoOptions;
import io.millrace.deploy.foldertest.TestMain;
import io.millrace.deploy.produce.ProduceMain;
import io.millrace.deploy.train.TrainMain;
import io.millrace.deploy.zookeeper.ZooKeeperMain;
import io.millrace.server.main.ServerCommand;
import java.util.List;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code millrace completion}. */
@Command(name = "millrace completion", header = "Completion with Tab, for bash and zsh.", description = """
        Prints a script that completes the commands and options of millrace. The same script
        works in both shells. Put this line in ~/.bashrc or ~/.zshrc:

          source <(millrace completion)

        The Debian package installs the completion, so that no such line is needed.
        """)
public final class CompletionMain {
    private CompletionMain() {}

    public static void main(String[] args) {
        Tool.exit(new CompletionMain(), args, _ -> {
            System.out.print(script());
            return Tool.OK;
        });
    }

    /** The commands whose help the start script prints from a file, without Java. */
    static List<CommandSpec> tools() {
        return Stream
                .of(new DemoOptions(), new ProduceMain(), new BrokerMain(), new ZooKeeperMain(), new TrainMain(),
                        new TestMain(),
                        new CompletionMain())
                .map(tool -> Arguments.spec(tool, false))
                .toList();
    }

    static String script() {
        CommandSpec admin = AdminOptions.spec().name("millrace admin");
        AdminOptions.commands().forEach(word -> admin.addSubcommand(word, AdminOptions.spec(word)));
        CommandSpec millrace = CommandSpec.create().name("millrace");
        Stream.concat(Stream.of(ServerCommand.spec(), SqlArguments.spec(), DoctorCommand.spec(), PipeCommand.spec(),
                PullCommand.spec(), PlanCommand.spec(), ApplyCommand.spec(), LoadCommand.spec(), admin),
                tools().stream())
                .forEach(command -> {
                    String word = command.name().replace("millrace ", "");
                    millrace.addSubcommand(word, command.name(word));
                });
        return AutoComplete.bash("millrace", new CommandLine(millrace));
    }
}
