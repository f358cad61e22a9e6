package io.covey.rules.expression;

import io.covey.rules.value.Nil;
import io.covey.rules.value.Values;
import java.util.Arrays;
import java.util.UUID;

/** Functions that read the message or the input's source of randomness. */
final class MessageFunctions {
    private MessageFunctions() {}

    static void addTo(FunctionTable table) {
        for (String name : new String[] {"clientid", "username", "qos", "flags", "peerhost", "payload"}) {
            table.add(name, 0, a -> column(name, a));
        }
        table.add("msgid", 0, a -> column("id", a));
        table.add("clientip", 0, a -> column("peerhost", a));
        table.add("flag", 1, a -> Values.map(column("flags", a)).getOrDefault(a.text(0), Nil.MISSING));
        table.add("topic", 0, 1, a -> a.count() == 0 ? column("topic", a) : topicLevel(a));
        table.add("random", 0, a -> (a.scope().input().nextRandom() >>> 11) * 0x1p-53);
        table.add("uuid_v4", 0, MessageFunctions::uuid);
        table.add("uuid_v4_no_hyphen", 0, a -> uuid(a).replace("-", ""));
    }

    private static Object column(String name, Arguments a) {
        return a.scope().input().column(name, a.budget());
    }

    private static Object topicLevel(Arguments a) {
        String topic = Values.text(column("topic", a));
        a.budget().charge(topic.length());
        return CollectionFunctions.nth(a.integer(0), Arrays.asList(topic.split("/", -1)));
    }

    /** Sets the version and variant bits of RFC 9562. */
    private static String uuid(Arguments a) {
        a.budget().charge(8);
        RuleInput input = a.scope().input();
        long high = input.nextRandom() & ~0xF000L | 0x4000L;
        return new UUID(high, input.nextRandom() >>> 2 | Long.MIN_VALUE).toString();
    }
}
