$id: /click/1.10.0
$schema: https://json-schema.org/draft-07/schema#
type: object
properties:
  page: {type: integer}
  x: {type: integer}
