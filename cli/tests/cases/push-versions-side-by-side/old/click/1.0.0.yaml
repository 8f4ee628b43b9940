$id: /click/1.0.0
$schema: https://json-schema.org/draft-07/schema#
type: object
properties:
  page: {type: string}
