package io.millrace.catalog.access.credential;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Some addresses, as ClickHouse's {@code networks} has them. */
public sealed interface Origin {
    Logger LOG = LoggerFactory.getLogger(Origin.class);

    /** Loopback, and the machine's own addresses, by which it may call itself. */
    Origin THIS_MACHINE = new Local();

    boolean contains(InetAddress address);

    /**
     * @param text an address, alone or with {@code /bits} or {@code /mask}
     * @throws IllegalArgumentException for anything else
     */
    static Origin ofIp(String text) {
        String[] parts = text.strip().split("/", 2);
        InetAddress address = InetAddress.ofLiteral(parts[0]);
        int addressBits = address.getAddress().length * 8;
        int bits = parts.length == 1 ? addressBits : bits(parts[1], addressBits);
        if (bits > addressBits) {
            throw new IllegalArgumentException("'" + text + "' has more bits than an address");
        }
        return new Network(number(address), bits + Network.BITS - addressBits);
    }

    private static int bits(String text, int addressBits) {
        if (text.matches("[0-9]{1,3}")) {
            return Integer.parseInt(text);
        }
        BigInteger mask = new BigInteger(1, InetAddress.ofLiteral(text).getAddress());
        int zeros = mask.signum() == 0 ? addressBits : mask.getLowestSetBit();
        if (mask.bitCount() + zeros != addressBits) {
            throw new IllegalArgumentException("'" + text + "' is not a network mask");
        }
        return addressBits - zeros;
    }

    /** IPv4 as the IPv6 addresses that stand for it, so that {@code ::/0} is everybody. */
    private static BigInteger number(InetAddress address) {
        BigInteger number = new BigInteger(1, address.getAddress());
        return address.getAddress().length == 4 ? number.or(BigInteger.valueOf(0xffff).shiftLeft(32)) : number;
    }

    /** The addresses that begin with the same bits. */
    record Network(BigInteger address, int prefixBits) implements Origin {
        private static final int BITS = 128;

        @Override
        public boolean contains(InetAddress other) {
            return address.xor(number(other)).shiftRight(BITS - prefixBits).signum() == 0;
        }
    }

    /** All addresses that the name has at the moment. */
    record Host(String name) implements Origin {
        @Override
        public boolean contains(InetAddress address) {
            try {
                return List.of(InetAddress.getAllByName(name)).contains(address);
            } catch (UnknownHostException e) {
                LOG.warn("users: the host '{}' in networks does not resolve, so it matches no client",
                        name);
                return false;
            }
        }
    }

    /** Addresses whose name, looked up and back again, is as the whole pattern says. */
    record HostPattern(String pattern) implements Origin {
        /** @throws IllegalArgumentException for what is no regular expression */
        public HostPattern {
            try {
                Pattern.compile(pattern);
            } catch (PatternSyntaxException e) {
                throw new IllegalArgumentException(e.getDescription(), e);
            }
        }

        @Override
        public boolean contains(InetAddress address) {
            String name = address.getCanonicalHostName();
            // Without a name it is the address again.
            return !name.equals(address.getHostAddress()) && name.matches(pattern);
        }
    }

    /** A pattern of LIKE: for the address if it has only digits and dots, or a colon; else for the name, as in {@link HostPattern}. */
    record HostLike(String pattern) implements Origin {
        @Override
        public boolean contains(InetAddress address) {
            String regex = pattern.chars().mapToObj(c -> switch (c) {
                case '%' -> ".*";
                case '_' -> ".";
                default -> Pattern.quote(Character.toString(c));
            }).collect(Collectors.joining("", "(?i)", ""));
            // The owner of the name 10.0.0.example.com must not match 10.0.0.%.
            boolean isOfAddresses = pattern.matches("[0-9.%_]*") || pattern.contains(":");
            return isOfAddresses ? address.getHostAddress().matches(regex) : new HostPattern(regex).contains(address);
        }
    }

    /** Every address. */
    record Anywhere() implements Origin {
        @Override
        public boolean contains(InetAddress address) {
            return true;
        }
    }

    /** See {@link #THIS_MACHINE}. */
    record Local() implements Origin {
        @Override
        public boolean contains(InetAddress address) {
            try {
                return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
            } catch (SocketException e) {
                LOG.warn("The network interfaces cannot be listed, so {} counts as another machine", address, e);
                return false;
            }
        }
    }
}
