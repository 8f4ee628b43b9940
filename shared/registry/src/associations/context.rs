//! Applies the query parameter `context=.x` to the subjects of a request that links a topic to subjects (rest-api.md
//! appendix A).

use super::{AssociationInfo, AssociationRequest};
use crate::{Registry, RegistryError};
use registrar_model::{ContextName, Lifecycle, Subject};
use registrar_store::Key;

impl Registry {
    /// Puts the subjects that the requests name without a context into `context`, if they exist there or the request
    /// would create them. It also does so if the name in that context is an alias, or is hidden from the caller. Other
    /// subjects stay in the default context, where Confluent's server leaves all of them.
    pub async fn prefer_context(
        &self,
        requests: &mut [AssociationRequest],
        context: &ContextName,
    ) -> Result<(), RegistryError> {
        let within = |info: &AssociationInfo| {
            let name = info.subject.as_deref().filter(|name| !name.is_empty())?;
            Some(Subject::new(context.clone(), "").alias_target(name)).filter(|subject| subject.context() == context)
        };
        let infos = requests.iter_mut().flat_map(AssociationRequest::infos_mut);
        let named: Vec<_> = infos.filter_map(|info| Some((within(info)?, info))).collect();
        let keys: Vec<Key> = named.iter().map(|(subject, _)| Key::Head(subject.clone())).collect();
        let fetched = self.store.fetch(keys).await?;
        for (subject, info) in named {
            let head = fetched.head(&subject)?;
            let is_made = info.schema.is_some() || info.lifecycle == Some(Lifecycle::Strong);
            // A hidden subject is refused later, whether it exists or not.
            if is_made || !self.sees(&subject) || head.total > 0 || head.alias().is_some() {
                info.subject = Some(subject.to_string());
            }
        }
        Ok(())
    }
}
