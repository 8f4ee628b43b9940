$id: /click/1.9.0
$schema: https://json-schema.org/draft-07/schema#
type: object
properties:
  page: {type: string}
  x: {type: integer}
