//! The OpenAPI descriptions of path parameters, such as `{subject}` (rest-api.md §2).

use crate::protocol::shape::Shape;

/// The OpenAPI description of a path parameter, such as `{subject}`.
pub(crate) struct PathParameter {
    pub(crate) name: &'static str,
    pub(crate) shape: Shape,
    pub(crate) meaning: &'static str,
    /// An example of the parameter's value, as JSON text.
    pub(crate) example: &'static str,
}

/// All path parameters of the API. Each name means the same in every path.
pub(crate) static PATH_PARAMETERS: &[PathParameter] = &[
    PathParameter {
        name: "subject",
        shape: Shape::Text,
        meaning: "A subject: `orders-value`, or `:.context:orders-value` in a context. For settings, also a context, \
                  `:.context:`, or all contexts, `:.__GLOBAL:`.",
        example: "\"orders-value\"",
    },
    PathParameter {
        name: "version",
        shape: Shape::Text,
        meaning: "A version: a number from 1, or `latest` or `-1` for the highest that is neither deleted nor disabled.",
        example: "\"latest\"",
    },
    PathParameter { name: "draft", shape: Shape::Integer(1), meaning: "The number of a draft.", example: "1" },
    PathParameter { name: "id", shape: Shape::Integer(0), meaning: "The id of a schema in its context.", example: "1" },
    PathParameter {
        name: "guid",
        shape: Shape::Text,
        meaning: "The hash of a schema, as a UUID or as 32 hexadecimal digits.",
        example: "\"095d71cf-1255-6b9d-5e33-0ad575b3df5d\"",
    },
    PathParameter {
        name: "context",
        shape: Shape::Text,
        meaning: "A context, with or without its dot.",
        example: "\"orders\"",
    },
    PathParameter { name: "name", shape: Shape::Text, meaning: "The name of a KEK.", example: "\"orders\"" },
    PathParameter { name: "webhook", shape: Shape::Text, meaning: "The name of a webhook.", example: "\"chat\"" },
    PathParameter { name: "exporter", shape: Shape::Text, meaning: "The name of an exporter.", example: "\"backup\"" },
    PathParameter { name: "keyId", shape: Shape::Text, meaning: "The id of a key.", example: "\"5f0c9a7e31b2d846\"" },
    PathParameter {
        name: "ruleName",
        shape: Shape::Text,
        meaning: "The name of a content rule.",
        example: "\"small\"",
    },
    PathParameter { name: "resourceId", shape: Shape::Text, meaning: "The id of a topic.", example: "\"5c4a1d2e\"" },
    PathParameter {
        name: "resourceNamespace",
        shape: Shape::Text,
        meaning: "The namespace of a topic, its Kafka cluster; `-` for any.",
        example: "\"-\"",
    },
    PathParameter {
        name: "resourceName",
        shape: Shape::Text,
        meaning: "The name of a topic; `-` for any.",
        example: "\"orders\"",
    },
];
