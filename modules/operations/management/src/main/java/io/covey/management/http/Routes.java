package io.covey.management.http;

import io.vertx.ext.web.Router;

/** A group of routes on the management port. Their requests are authorized, and their bodies have been read. */
public interface Routes {
    /** Adds the routes. Their handlers run on the management event loop and must not block. */
    void mount(Router router);
}
