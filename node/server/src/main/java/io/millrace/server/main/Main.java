package io.millrace.server.main;

import java.util.Arrays;

/** Entry of {@code millrace server}. The start script passes the command's name first. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        if (args.length == 0 || !args[0].equals("server")) {
            System.err.println("Usage: millrace server [OPTION]...");
            System.exit(2);
        }
        LibraryProperties.set();
        System.exit(ServerCommand.run(Arrays.copyOfRange(args, 1, args.length)));
    }
}
