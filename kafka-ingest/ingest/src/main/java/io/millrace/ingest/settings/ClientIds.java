package io.millrace.ingest.settings;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names the clients of one table after its client id. Pure. */
public final class ClientIds {
    /** WarpStream reads flags from a client id such as {@code app,ws_dfat=true}. A suffix must not become part of a value. */
    private static final Pattern FLAG = Pattern.compile("(?:^|,)((?:ws|warpstream)_\\w+=)");

    private ClientIds() {}

    public static String withSuffix(String clientId, String suffix) {
        Matcher flag = FLAG.matcher(clientId);
        return flag.find()
                ? clientId.substring(0, flag.start()) + suffix + "," + clientId.substring(flag.start(1))
                : clientId + suffix;
    }
}
