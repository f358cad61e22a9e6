package io.covey.bucket.seen;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Encodes an IPv4 address with its port in 7 bytes, an IPv6 address in at most 20, and any other text as it is. */
final class PackedAddress {
    // The first byte. From IPV6 on, it also has the number of groups.
    private static final int TEXT = 0;
    private static final int IPV4 = 1;
    private static final int IPV6 = 2;
    private static final int IPV4_OCTETS = 4;
    private static final int IPV6_GROUPS_MAX = 8;
    private static final int HEX = 16;

    private PackedAddress() {}

    static void write(String address, ByteWriter out) {
        byte[] packed = pack(address);
        // The comparison covers every spelling that the short forms would change, such as leading zeros.
        if (packed != null && read(new ByteReader(packed)).equals(address)) {
            out.raw(packed);
        } else {
            out.u8(TEXT).string(address);
        }
    }

    private static byte @Nullable [] pack(String address) {
        int colon = address.lastIndexOf(':');
        boolean isV6 = address.startsWith("[");
        if (colon < 2) {
            return null;
        }
        String[] parts = isV6
                ? address.substring(1, colon - 1).split(":", -1)
                : address.substring(0, colon).split("\\.", -1);
        if (isV6 ? parts.length > IPV6_GROUPS_MAX : parts.length != IPV4_OCTETS) {
            return null;
        }
        ByteWriter out = new ByteWriter(2 * IPV6_GROUPS_MAX + IPV4_OCTETS);
        try {
            if (isV6) {
                packGroups(parts, out);
            } else {
                out.u8(IPV4);
                Arrays.stream(parts).forEach(octet -> out.u8(Integer.parseInt(octet)));
            }
            return out.u16(Integer.parseInt(address.substring(colon + 1))).toByteArray();
        } catch (NumberFormatException otherText) {
            return null;
        }
    }

    private static void packGroups(String[] groups, ByteWriter out) {
        int empty = 0;
        for (int i = 0; i < groups.length; i++) {
            empty |= groups[i].isEmpty() ? 1 << i : 0;
        }
        out.u8(IPV6 + groups.length).u8(empty);
        for (String group : groups) {
            if (!group.isEmpty()) {
                out.u16(Integer.parseInt(group, HEX));
            }
        }
    }

    static String read(ByteReader in) {
        int kind = in.u8();
        if (kind == TEXT) {
            return in.string();
        }
        if (kind == IPV4) {
            return in.u8() + "." + in.u8() + "." + in.u8() + "." + in.u8() + ":" + in.u16();
        }
        int empty = in.u8();
        StringBuilder text = new StringBuilder("[");
        for (int i = 0; i < kind - IPV6; i++) {
            text.append(i == 0 ? "" : ":").append((empty & (1 << i)) != 0 ? "" : Integer.toHexString(in.u16()));
        }
        return text.append("]:").append(in.u16()).toString();
    }
}
