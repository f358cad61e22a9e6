package io.covey.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class RouteNodeTest {
    private static final Destinations PARTITION = Destinations.NONE.withPartition(1);

    private final Interner<RouteNode> common = new Interner<>();
    private RouteNode root = RouteNode.EMPTY;

    private void put(String filter, Destinations destinations) {
        root = root.with(filter, 0, destinations, common);
    }

    private RouteNode device(String id) {
        LevelKey devices = LevelKey.of("device", 0, 6);
        return Objects.requireNonNull(
                Objects.requireNonNull(root.children().get(devices)).children().get(LevelKey.of(id, 0, id.length())));
    }

    @Test
    void devicesWithEqualFiltersShareTheirNodes() {
        for (String id : new String[] {"1", "2", "3"}) {
            put("device/" + id + "/+/set", PARTITION);
            put("device/" + id + "/get", PARTITION);
        }
        assertThat(device("1")).isSameAs(device("2")).isSameAs(device("3"));
        assertThat(root.filters()).isEqualTo(6);

        put("device/2/get", Destinations.NONE.withPartition(2));
        put("device/3/+/set/#", PARTITION);

        assertThat(device("1")).isNotSameAs(device("2")).isNotSameAs(device("3"));
        assertThat(RouteNode.find(root, "device/1/get")).isSameAs(PARTITION);
        assertThat(RouteNode.find(root, "device/1/+/set/#")).isNull();

        root = root.with("device/3/+/set/#", 0, null, common);

        assertThat(device("1")).isSameAs(device("3"));
        assertThat(root.filters()).isEqualTo(6);
    }
}
