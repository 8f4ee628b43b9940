//! A minimal AWS IAM client, which creates the role of a Lambda function and sets its policy. IAM takes form bodies and
//! responds with XML.

use crate::{Exit, Failure, Signer};
use http::header::CONTENT_TYPE;
use http::{Request, Response, Uri};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use registrar_net::HttpsClient;
use serde_json::Value;

/// A client of AWS IAM. It does not retry a failed request.
pub struct Iam {
    url: Uri,
    signer: Signer,
    client: HttpsClient,
}

impl Iam {
    /// Returns a client of the AWS IAM endpoint at `url`, whose requests `signer` signs.
    pub fn new(client: HttpsClient, url: Uri, signer: Signer) -> Self {
        Self { url, signer, client }
    }

    /// Creates an IAM role unless it exists, and sets its inline policy. Returns the role's ARN, and whether it is new.
    pub async fn create_or_update_role(
        &self,
        name: &str,
        trust: &Value,
        policy_name: &str,
        policy: &Value,
    ) -> Result<(String, bool), Failure> {
        let role = ("RoleName", name);
        let created = self.send("CreateRole", &[role, ("AssumeRolePolicyDocument", &trust.to_string())]).await?;
        let exists = element(created.body(), "Code") == Some("EntityAlreadyExists");
        let described = if exists { self.call("GetRole", &[role]).await? } else { successful("CreateRole", created)? };
        let arn = element(&described, "Arn").ok_or("the response of IAM has no ARN")?.to_owned();
        self.call("PutRolePolicy", &[role, ("PolicyName", policy_name), ("PolicyDocument", &policy.to_string())])
            .await?;
        Ok((arn, !exists))
    }

    async fn call(&self, action: &str, members: &[(&str, &str)]) -> Result<String, Failure> {
        successful(action, self.send(action, members).await?)
    }

    async fn send(&self, action: &str, members: &[(&str, &str)]) -> Result<Response<String>, Failure> {
        let members =
            members.iter().map(|(name, value)| format!("{name}={}", utf8_percent_encode(value, NON_ALPHANUMERIC)));
        let form = format!("Action={action}&Version=2010-05-08&{}", members.collect::<Vec<_>>().join("&"));
        let request = Request::post(&self.url).header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        let mut request = request.body(form.into()).map_err(|error| error.to_string())?;
        self.signer.sign(&mut request).await?;
        let unreachable =
            |failure| Exit::Unavailable.because(format!("cannot call {}: {}", self.url, self.client.explain(&failure)));
        let response = self.client.send(request).await.map_err(unreachable)?;
        Ok(response.map(|body| String::from_utf8_lossy(&body).into_owned()))
    }
}

/// Returns the XML body of a successful IAM response, or else a failure with IAM's error code and message.
fn successful(action: &str, response: Response<String>) -> Result<String, Failure> {
    let status = response.status();
    let xml = response.into_body();
    if status.is_success() {
        return Ok(xml);
    }
    let exit = match status.as_u16() {
        401 | 403 => Exit::Denied,
        500.. => Exit::Unavailable,
        _ => Exit::Failed,
    };
    let [code, message] = ["Code", "Message"].map(|name| element(&xml, name).unwrap_or("-"));
    Err(exit.because(format!("iam:{action} returned {status}: {code}: {message}")))
}

/// Returns the text of the first element of this name.
fn element<'a>(xml: &'a str, name: &str) -> Option<&'a str> {
    Some(xml.split_once(&format!("<{name}>"))?.1.split_once(&format!("</{name}>"))?.0)
}
