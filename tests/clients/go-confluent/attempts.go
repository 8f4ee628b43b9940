// For tests/clients/gateway: go run . attempts. It reads the attempts of tests/clients/closed/run.py, with Basic credentials.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"

	sr "github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/rest"
)

type attempt struct{ URL, User, Password, Subject, Schema string }

func (a attempt) client() sr.Client {
	return must(sr.NewClient(sr.NewConfigWithBasicAuthentication(a.URL, a.User, a.Password)))
}

func (a attempt) roundTrip() string {
	id, err := a.client().Register(a.Subject, sr.SchemaInfo{Schema: a.Schema}, false)
	var refusal *rest.Error
	if errors.As(err, &refusal) {
		// This client has only the error code, which begins with the status.
		return fmt.Sprint(refusal.Code)[:3]
	}
	if err != nil {
		return err.Error()
	}

	byID := must(a.client().GetBySubjectAndID(a.Subject, id))
	latest := must(a.client().GetLatestSchemaMetadata(a.Subject))
	if latest.ID != id || latest.Schema != byID.Schema {
		return "the latest version is another one"
	}
	return byID.Schema
}

func attempts() {
	var all []attempt
	must(0, json.NewDecoder(os.Stdin).Decode(&all))
	for _, a := range all {
		fmt.Println(a.roundTrip())
	}
}
