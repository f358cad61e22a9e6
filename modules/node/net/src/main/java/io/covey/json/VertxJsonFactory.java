package io.covey.json;

import io.vertx.core.json.jackson.v3.DatabindCodec;
import io.vertx.core.spi.JsonFactory;
import io.vertx.core.spi.json.JsonCodec;

/** Makes Vert.x use Jackson 3. It would prefer Jackson 2, which the distribution has for Kafka's client. */
public final class VertxJsonFactory implements JsonFactory {
    @Override
    public JsonCodec codec() {
        return new DatabindCodec();
    }
}
