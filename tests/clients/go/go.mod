module registrar-client-tests

go 1.26.0

require github.com/twmb/franz-go/pkg/sr v1.9.0

require (
	github.com/confluentinc/ccloud-sdk-go-v2/schema-registry v0.2.0
	github.com/golang/protobuf v1.4.2 // indirect
	golang.org/x/net v0.0.0-20200822124328-c89045814202 // indirect
	golang.org/x/oauth2 v0.0.0-20210218202405-ba52d332ba99 // indirect
	google.golang.org/appengine v1.6.6 // indirect
	google.golang.org/protobuf v1.25.0 // indirect
)
